using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Monitoring.Summary;

/// <summary>Finds the servers whose system clock is wrong.</summary>
internal static class ClockFindings
{
    /// <summary>One finding for each. The headline omits the amount, because it is the alert's key.</summary>
    public static IEnumerable<Verdict> Of(FleetData fleet) =>
        from skew in fleet.ClockSkews
        where fleet.Nodes.GetValueOrDefault(skew.Key) is { Health: not NodeHealth.Crashed }
        select new Verdict(
            VerdictLevel.NeedsYou,
            $"The clock of {skew.Key} differs from the fleet's time",
            skew.Value.SinceUnixMs,
            $"The node on {skew.Key} ignores the difference, but its VPN engine and TLS use the system clock.",
            $"The clock of {skew.Key} is {Words.Duration(Math.Abs(skew.Value.SkewMs))} {(skew.Value.SkewMs > 0 ? "ahead" : "behind")}: "
                + "run 'timedatectl set-ntp true' there, or on the voters if it is right."
        );
}
