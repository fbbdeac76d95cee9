using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Fleet.Vpn;

namespace NexaLoak.Orchestrator.Features.Vpn.Rollouts;

/// <summary>Describes a rollout for the command line.</summary>
internal static class VpnRolloutText
{
    /// <summary>Earlier versions of the CLI read the first two words.</summary>
    public static string Describe(VpnRolloutResponse rollout) =>
        rollout switch
        {
            { Stale: true } => "The fleet has no leader, so a rollout cannot go on. Check 'nexaloak status'.",
            { Change: { } change } => $"Rolling out {change}. {rollout.Progress}".TrimEnd(),
            { RolledBack: { } change } => $"Rolled back {change}. {Words.Sentence(rollout.Cause ?? "")}",
            _ => $"No rollout is in progress. {rollout.Progress}".TrimEnd(),
        } + UnreachedServers.Warning(rollout.UnreachedServers);
}
