namespace NexaLoak.Orchestrator.Fleet.Monitoring.Summary;

/// <summary>Finds the servers whose system clock is wrong.</summary>
internal static class ClockFindings
{
    /// <summary>One finding for each. The headline omits the amount, because it is the alert's key.</summary>
    public static IEnumerable<Verdict> Of(FleetData fleet) =>
        from skew in fleet.ClockSkews
        where fleet.FindServer(skew.Key) is { HasCrashed: false }
        let direction = skew.Value.SkewMs > 0 ? Message.Of("clock_ahead", $"ahead") : Message.Of("clock_behind", $"behind")
        select new Verdict(
            VerdictLevel.NeedsYou,
            Message.Of("clock_differs", $"The clock of {skew.Key:server} differs from the fleet's time"),
            skew.Value.SinceUnixMs,
            Message.Of(
                "clock_effect",
                $"The node on {skew.Key:server} ignores the difference, but its VPN engine and TLS use the system clock."
            ),
            Message.Of(
                "set_clock",
                $"The clock of {skew.Key:server} is {Words.Duration(Math.Abs(skew.Value.SkewMs)):duration} {direction:direction}: "
                    + $"run 'timedatectl set-ntp true' there, or on the voters if it is right."
            )
        );
}
