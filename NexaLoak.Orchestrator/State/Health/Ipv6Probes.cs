using NexaLoak.Orchestrator.Fleet.Membership.Addresses;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Fleet.Membership.Versions;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Health;

/// <summary>Decides who probes a server's IPv6 address, and whether that address works.</summary>
internal static class Ipv6Probes
{
    /// <summary>The watchers that have IPv6 and reach the server over IPv4, so that a failure is specific to IPv6.</summary>
    public static IEnumerable<string> ProbersOf(FleetData fleet, string target) =>
        Watchers.Of(fleet, target).Where(watcher => CanProbe(fleet, watcher, target));

    /// <summary>The servers whose IPv6 addresses one server probes.</summary>
    public static IEnumerable<FleetNode> TargetsOf(FleetData fleet, string prober) =>
        Watchers.TargetsOf(fleet, prober).Where(node => node.Name != prober && CanProbe(fleet, prober, node.Name));

    /// <summary>
    /// Up if any prober reaches the address, because the others may have a broken route themselves. Down if all fail. Without a prober, the
    /// server's own test counts: it announces its address only while that test passes.
    /// </summary>
    /// <remarks>If the only two servers with IPv6 cannot reach each other, nothing shows which is at fault, so both are down.</remarks>
    public static ServiceState StateOf(FleetData fleet, string target)
    {
        bool?[] results = [.. ProbersOf(fleet, target).Select(prober => ResultOf(fleet, prober, target))];
        return results.Length == 0 || results.Contains(true) ? ServiceState.Up
            : results.Contains(null) ? ServiceState.Unknown
            : ServiceState.Down;
    }

    /// <summary>
    /// Replaces the proposer's results. It ignores addresses that the proposer does not have to probe, and a success without a proof that
    /// is due.
    /// </summary>
    public static Transition Report(FleetData fleet, ReportIpv6 report, CommandOrigin origin)
    {
        if (fleet.NodeByRaftId(origin.Proposer) is not { } prober || report.Observations.Count > FleetLimits.SightingsPerReport)
        {
            return Transition.Refused(fleet, "The node is not registered, or the report has too many entries.");
        }

        IEnumerable<ReportKey> previous = fleet.Ipv6Reports.Keys.Where(key => key.Observer == prober.Name);
        FleetData next = fleet with { Ipv6Reports = fleet.Ipv6Reports.RemoveRange(previous) };
        IEnumerable<(FleetNode, Ipv6Observation)> results =
            from target in TargetsOf(fleet, prober.Name)
            join result in report.Observations on fleet.Ipv6[target.Name] equals result.Address
            where !(result.IsUp && target.MustProveIpv6 && result.ProvenBy != target.Name)
            select (target, result);
        foreach ((FleetNode target, Ipv6Observation result) in results)
        {
            next = result.IsUp && target.MustProveIpv6 ? Ipv6Commands.Prove(next, target) : next;
            var key = new ReportKey(prober.Name, target.Name);
            next = next with { Ipv6Reports = next.Ipv6Reports.SetItem(key, new Ipv6Report(result.Address, result.IsUp)) };
        }

        return Transition.Accepted(next);
    }

    /// <summary>Whether a prober reaches a server's current address; <c>null</c> if it has not reported that.</summary>
    public static bool? ResultOf(FleetData fleet, string prober, string target) =>
        fleet.Ipv6Reports.GetValueOrDefault(new ReportKey(prober, target)) is { } report
        && report.Address == fleet.Ipv6.GetValueOrDefault(target)
            ? report.IsUp
            : null;

    private static bool CanProbe(FleetData fleet, string prober, string target) =>
        fleet.Ipv6.ContainsKey(prober)
        && fleet.Ipv6.ContainsKey(target)
        && fleet.Reports.GetValueOrDefault(new ReportKey(prober, target)) is { State: ServiceState.Up }
        && CommandKinds.IsAgreed(fleet, Command.KindOneofCase.ReportIpv6);
}
