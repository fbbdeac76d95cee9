using NexaLoak.Orchestrator.Fleet.Bans;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;

namespace NexaLoak.Orchestrator.Features.Bans;

/// <summary>What an observer tests next.</summary>
/// <param name="Servers">The servers.</param>
/// <param name="IsPartial">Whether these are only the suspects.</param>
/// <param name="Kept">The earlier networks to test from again, where the service chooses its probes.</param>
internal sealed record PlannedRound(IReadOnlyList<FleetNode> Servers, bool IsPartial, IReadOnlyList<Observer> Kept);
