using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;

namespace NexaLoak.Orchestrator.Features.Vpn.Rollouts;

/// <summary>Describes a rollout for the command line.</summary>
internal static class VpnRolloutText
{
    /// <summary>One line. Earlier versions of the CLI read its first two words.</summary>
    public static string Describe(VpnRolloutResponse rollout) =>
        rollout switch
        {
            { Change: { } change } => $"Rolling out {change}. {rollout.Progress}".TrimEnd(),
            { RolledBack: { } change } => $"Rolled back {change}. {Words.Sentence(rollout.Cause ?? "")}",
            _ => "No rollout is in progress.",
        };
}
