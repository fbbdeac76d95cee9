using System.Collections.Immutable;

namespace NexaLoak.Orchestrator.Api;

/// <summary>The health of this node's controllers. Thread-safe.</summary>
internal sealed class ControllerRegistry
{
    private ImmutableSortedDictionary<string, ControllerHealth> _all = ImmutableSortedDictionary.Create<string, ControllerHealth>(
        StringComparer.Ordinal
    );

    /// <summary>Every controller, by name.</summary>
    public ImmutableSortedDictionary<string, ControllerHealth> All => Volatile.Read(ref _all);

    /// <summary>The degraded ones by name, each with the time of its first failure in milliseconds since 1970-01-01 UTC.</summary>
    public ImmutableSortedDictionary<string, long> Degraded =>
        All.Select(controller => (Name: controller.Key, Since: controller.Value.DegradedSince))
            .Where(controller => controller.Since is not null)
            .ToImmutableSortedDictionary(one => one.Name, one => one.Since!.Value.ToUnixTimeMilliseconds(), StringComparer.Ordinal);

    /// <summary>The errors that were written for the operator, by controller. Others stay in the log.</summary>
    public ImmutableDictionary<string, string> Errors =>
        All.Select(controller => (Name: controller.Key, Error: controller.Value.CurrentError as OperatorException))
            .Where(controller => controller.Error is not null)
            .ToImmutableDictionary(one => one.Name, one => one.Error!.Message);

    /// <summary>The latest crash of any supervised program; <c>null</c> before the first.</summary>
    public ProgramCrash? LastCrash => All.Values.Select(health => health.LastCrash).MaxBy(crash => crash?.UnixMs);

    /// <summary>Adds a controller.</summary>
    public void Add(string name, ControllerHealth health) => ImmutableInterlocked.Update(ref _all, all => all.Add(name, health));
}
