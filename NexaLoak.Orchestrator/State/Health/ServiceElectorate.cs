using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Health;

/// <summary>Lets the live nodes that watch a service vote on whether it is up.</summary>
internal static class ServiceElectorate
{
    // The servers that any report finds down. Planners ask about every server in every pass, and nearly all servers are up.
    private static readonly ConditionalWeakTable<ImmutableSortedDictionary<ReportKey, ServiceReport>, HashSet<string>> Suspects = [];

    /// <summary>
    /// What a majority of the live watchers reports about a node's service; unknown without a majority. A node's own word counts only when nobody
    /// else is alive: a port that answers locally may be cut off from everybody. A service counts as down only if a server that votes finds it down too, where one
    /// watches it: the others stand in hostile places, and shall not be able to take each other out of the domain.
    /// </summary>
    /// <remarks>
    /// In a fleet of two the other node decides alone. It may be wrong, when only its own way to the port is cut; then the domain is left with one server
    /// that serves, for the last one is never taken out. If both had to agree, a port that a firewall closed would stay in the domain, and fail half of the
    /// users.
    /// </remarks>
    /// <param name="fleet">The state with the reports.</param>
    /// <param name="target">The node whose service is in question.</param>
    /// <param name="isLive">Whether a node's reports are current.</param>
    /// <param name="sinceTerm">Reports that were last said in an earlier term are left out: what they tell may be over.</param>
    public static ServiceState Judge(FleetData fleet, string target, Func<FleetNode, bool> isLive, ulong sinceTerm = 0)
    {
        if (fleet.Nodes.GetValueOrDefault(target) is { IsBehindNat: true } hidden)
        {
            return fleet.Relays.OpenTo(hidden).Any() ? ServiceState.Up : fleet.Relays.To(target).Any(relay => relay.State == RelayState.Shut) ? ServiceState.Down : ServiceState.Unknown;
        }

        if (Strangers.IsAt(fleet, target))
        {
            return ServiceState.Down;
        }

        List<FleetNode> watchers = [.. Watchers.Of(fleet, target).Select(name => fleet.Nodes[name]).Where(isLive)];
        if (watchers.Count == 0 && fleet.Nodes.TryGetValue(target, out FleetNode? self) && isLive(self))
        {
            watchers.Add(self);
        }

        (int up, int down, bool isDownForVoter) = (0, 0, false);
        foreach (FleetNode watcher in watchers)
        {
            if (fleet.Reports.TryGetValue(new ReportKey(watcher.Name, target), out ServiceReport? report) && report.Term >= sinceTerm)
            {
                up += report.State == ServiceState.Up ? 1 : 0;
                down += report.State == ServiceState.Down ? 1 : 0;
                isDownForVoter |= report.State == ServiceState.Down && fleet.Membership.Votes(watcher);
            }
        }

        return up > watchers.Count / 2 ? ServiceState.Up
            : down > watchers.Count / 2 && (isDownForVoter || !watchers.Exists(fleet.Membership.Votes)) ? ServiceState.Down
            : ServiceState.Unknown;
    }

    /// <summary>The same, by the replicated verdicts on who is reachable.</summary>
    public static ServiceState Judge(FleetData fleet, string target) => Judge(fleet, target, node => node.Control == ControlState.Reachable);

    /// <summary>Whether <see cref="Judge(FleetData, string)"/> finds a service down. It counts no votes unless a report does.</summary>
    public static bool IsDown(FleetData fleet, string target) =>
        (Suspects.GetOrAdd(fleet.Reports, SuspectsIn).Contains(target)
            || Strangers.IsAt(fleet, target)
            || fleet.Nodes.GetValueOrDefault(target) is { IsBehindNat: true })
        && Judge(fleet, target) == ServiceState.Down;

    private static HashSet<string> SuspectsIn(ImmutableSortedDictionary<ReportKey, ServiceReport> reports)
    {
        HashSet<string> suspects = [];
        foreach ((ReportKey key, ServiceReport report) in reports)
        {
            if (report.State == ServiceState.Down)
            {
                suspects.Add(key.Target);
            }
        }

        return suspects;
    }
}
