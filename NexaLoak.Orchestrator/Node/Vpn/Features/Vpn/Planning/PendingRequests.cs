using NexaLoak.Orchestrator.Features.Vpn.Engines;

namespace NexaLoak.Orchestrator.Features.Vpn.Planning;

/// <summary>The content of <see cref="PlannerInbox"/> at one moment.</summary>
/// <param name="Restart">Whether an operator has asked for a restart.</param>
/// <param name="Version">A change to the version that the fleet wants.</param>
/// <param name="RejectedRollout">The number of a rollout whose candidate has failed its checks here.</param>
internal sealed record PendingRequests(bool Restart = false, VersionChange? Version = null, ulong? RejectedRollout = null);
