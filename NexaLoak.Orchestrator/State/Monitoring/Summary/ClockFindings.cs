using NexaLoak.Orchestrator.Fleet.Clock;
using NexaLoak.Orchestrator.Fleet.Dns;

namespace NexaLoak.Orchestrator.Fleet.Monitoring.Summary;

/// <summary>Finds the servers whose system clock is wrong.</summary>
internal static class ClockFindings
{
    /// <summary>One finding for each. The headline omits the amount, because it is the alert's key.</summary>
    public static IEnumerable<Verdict> Of(FleetData fleet, NodeView view) =>
        [
            .. from skew in fleet.ClockSkews
            where fleet.FindServer(skew.Key) is { HasCrashed: false }
            select Skewed(skew.Key, skew.Value, isOnlyVoter: view is { Members.Count: 1, HasStandby: false } && skew.Key == view.Leader),
            .. view.Leader is { } leader
            && !fleet.ClockSkews.ContainsKey(leader)
            && DnsErrors.KindOf(fleet.Domain.Error) is FindingKind.Validity
                ? [Wrong(leader, fleet.Domain)]
                : (Verdict[])[],
        ];

    private static Verdict Skewed(string server, ClockSkew skew, bool isOnlyVoter)
    {
        Message direction = skew.SkewMs > 0 ? Message.Of("clock_ahead", $"ahead") : Message.Of("clock_behind", $"behind");
        string amount = Words.Duration(Math.Abs(skew.SkewMs));
        return new Verdict(
            VerdictLevel.NeedsYou,
            Message.Of("clock_differs", $"The clock of {server:server} differs from the fleet's time"),
            skew.SinceUnixMs,
            Message.Of(
                "clock_effect",
                $"The node on {server:server} ignores the difference, but its VPN engine and TLS use the system clock."
            ),
            isOnlyVoter
                ? Message.Of(
                    "accept_clock",
                    $"The clock of {server:server} has jumped by {amount:duration}. If it is right now, run "
                        + $"'systemctl restart nexaloak' there, and otherwise 'timedatectl set-ntp true'."
                )
                : Message.Of(
                    "set_clock",
                    $"The clock of {server:server} is {amount:duration} {direction:direction}: "
                        + $"run 'timedatectl set-ntp true' there, or on the voters if it is right."
                )
        ).As(isOnlyVoter && Math.Abs(skew.SkewMs) > TimeSpan.MillisecondsPerDay ? FindingKind.FleetTime : FindingKind.ServerClock, server);
    }

    // The voters agree on a time at which the DNS provider's certificate is not valid.
    private static Verdict Wrong(string leader, DomainStatus domain) =>
        new Verdict(
            VerdictLevel.NeedsYou,
            Message.Of("clock_wrong", $"The clock of {leader:server} seems to be wrong"),
            domain.FailingSinceUnixMs,
            domain.Error,
            Message.Of(
                "set_clock_and_restart",
                $"Run 'timedatectl set-ntp true' on each voter, and 'systemctl restart nexaloak' once its time is right."
            )
        ).As(FindingKind.FleetTime, leader);
}
