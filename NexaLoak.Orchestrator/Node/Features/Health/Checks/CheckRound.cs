using NexaLoak.Orchestrator.Fleet.Health;

namespace NexaLoak.Orchestrator.Features.Health.Checks;

/// <summary>The results of checking every inbound once.</summary>
/// <param name="Results">The results.</param>
/// <param name="IsInconclusive">Whether the failures may be the check's own: the CPU was starved, or its client did not answer.</param>
internal sealed record CheckRound(IReadOnlyList<CheckResult> Results, bool IsInconclusive = false)
{
    /// <summary>What was checked.</summary>
    public IReadOnlyList<CheckedInbound> Checks { get; init; } = [];

    /// <summary>Names a result's check across configs. A path's number would not do, because it changes when another is removed.</summary>
    public string LastingNameOf(CheckResult result) =>
        Checks.FirstOrDefault(check => check.Name == result.Inbound)?.PathId ?? result.Inbound;
}
