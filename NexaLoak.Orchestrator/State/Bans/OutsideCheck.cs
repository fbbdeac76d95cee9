using System.Net;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Bans;

/// <summary>Decides whether an observer reached the outside world in a round. If not, the round says nothing about servers.</summary>
internal static class OutsideCheck
{
    /// <summary>
    /// The web servers of IANA, Debian and OpenBSD. Censors block public resolvers, and exempt large platforms from shutdowns.
    /// </summary>
    public static IReadOnlyList<string> DefaultControls { get; } = ["192.0.43.8:443", "130.89.148.77:443", "199.185.178.80:443"];

    /// <summary>A port that is open at a control target is blocked only together with this address, so another address helps.</summary>
    /// <param name="sight">The result for a server.</param>
    /// <param name="port">The port that was tested.</param>
    /// <param name="reached">The control targets that answered.</param>
    public static ReachSight ComparePort(ReachSight sight, int port, IEnumerable<IPEndPoint> reached) =>
        sight.Reach == ReachClass.Port && reached.Any(control => control.Port == port)
            ? new ReachSight(sight) { Reach = ReachClass.Dark, Evidence = "the VPN port is blocked at this address, and open elsewhere" }
            : sight;

    /// <summary>Sets a report's verdict on the outside.</summary>
    /// <param name="fleet">The state.</param>
    /// <param name="report">The report, with its observer and country.</param>
    /// <param name="sights">All results for servers.</param>
    /// <param name="control">The best result for a control target.</param>
    public static ReportReach Complete(FleetData fleet, ReportReach report, IEnumerable<ReachSight> sights, ReachClass control)
    {
        (FleetNode Node, ReachClass Reach)[] abroad =
        [
            .. from sight in sights
            let node = fleet.Nodes.GetValueOrDefault(sight.Node)
            where node is not null && sight.Reach != ReachClass.Unknown
            where Diagnosis.IsConnectedAndTested(fleet, node) && !Diagnosis.IsDomestic(node, report.Country)
            select (node, sight.Reach),
        ];
        (FleetNode Node, ReachClass Reach)[] answering = [.. abroad.Where(one => one.Reach != ReachClass.Dark)];

        // A server without a country may be domestic, unless the censor filters its port. A filtered port may hide the controls too.
        bool isProven =
            control == ReachClass.Ok || answering.Any(one => one.Reach == ReachClass.Port || Diagnosis.IsForeign(one.Node, report.Country));

        // Older probes test no control, and a censor may block the controls too. A shutdown takes servers away at the same time.
        Observer? known = fleet.Bans.Observers.GetValueOrDefault(report.Observer);
        bool hasNewFailure = abroad.Any(one => one.Reach == ReachClass.Dark && known?.Of(one.Node) is not { IsCut: true });
        report.Control = control;
        report.ReachesSome =
            isProven
            || (control, known is { HasReachedControl: true }) switch
            {
                (ReachClass.Unknown, false) => answering.Length > 0,
                (not ReachClass.Unknown, true) when hasNewFailure => false,
                _ => answering.Length * 2 > abroad.Length,
            };
        return report;
    }
}
