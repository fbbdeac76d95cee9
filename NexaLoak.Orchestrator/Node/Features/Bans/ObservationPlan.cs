using System.Net;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Bans;
using NexaLoak.Orchestrator.Providers.Reach;

namespace NexaLoak.Orchestrator.Features.Bans;

/// <summary>Who looks at the servers, how often, and what follows from it.</summary>
internal sealed record ObservationPlan
{
    /// <summary>Nobody looks.</summary>
    public static ObservationPlan None { get; } = new();

    /// <summary>Time between two rounds.</summary>
    public TimeSpan Every { get; init; } = TimeSpan.FromMinutes(1);

    /// <summary>Who looks.</summary>
    public IReadOnlyList<IReachSource> Sources { get; init; } = [];

    /// <summary>Foreign hosts outside the fleet. A network that reaches none of them is shut down.</summary>
    public IReadOnlyList<IPEndPoint> Controls { get; init; } = [.. OutsideCheck.DefaultControls.Select(IPEndPoint.Parse)];

    /// <summary>What follows from it.</summary>
    public BanRules Rules { get; init; } = new();

    /// <summary>The targets of a routine round in which everything answers: the servers and one control.</summary>
    public int TargetsOf(IReachSource source, FleetData fleet) => ReachTargets.Servers(fleet, source).Count() + Math.Min(1, Controls.Count);

    /// <summary>The time between a source's routine rounds.</summary>
    public TimeSpan IntervalOf(IReachSource source, FleetData fleet) =>
        source is ISharedSource shared && shared.IntervalFor(TargetsOf(source, fleet)) is var own && own > Every ? own : Every;
}
