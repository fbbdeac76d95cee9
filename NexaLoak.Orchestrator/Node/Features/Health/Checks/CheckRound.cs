using NexaLoak.Orchestrator.Fleet.Health;

namespace NexaLoak.Orchestrator.Features.Health.Checks;

/// <summary>The results of checking every inbound once.</summary>
/// <param name="Results">The results.</param>
/// <param name="IsInconclusive">Whether the failures may be the check's own: the CPU was starved, or its client did not answer.</param>
internal sealed record CheckRound(IReadOnlyList<CheckResult> Results, bool IsInconclusive = false);
