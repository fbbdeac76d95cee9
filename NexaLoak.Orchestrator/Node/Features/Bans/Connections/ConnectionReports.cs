using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Bans;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Features.Bans.Connections;

/// <summary>Combines a server's counts of connections and of padded probes into its report.</summary>
internal static class ConnectionReports
{
    /// <summary>The report that follows another. If there are too many networks, it keeps those with a freeze.</summary>
    public static ReportConnections Next(ReportConnections last, ConnectionCensus census, IEnumerable<NetworkUse> freezes, long nowUnixMs)
    {
        Dictionary<string, NetworkUse> uses = [];
        foreach (NetworkUse part in census.Count().Concat(freezes))
        {
            (uses.GetValueOrDefault(part.Network) ?? (uses[part.Network] = new NetworkUse())).MergeFrom(part);
        }

        HashSet<string> repeated = [.. census.RepeatedlyStalled()];
        foreach (
            NetworkUse use in uses.Values.Where(Stalls.AreCommon).Where(use => use.FrozenClients > 0 || repeated.Contains(use.Network))
        )
        {
            NetworkUse? earlier = last.Networks.FirstOrDefault(one => one.Network == use.Network && one.StalledSinceUnixMs > 0);
            use.StalledSinceUnixMs = earlier?.StalledSinceUnixMs ?? nowUnixMs;
        }

        IEnumerable<NetworkUse> ordered = uses.Values.OrderByDescending(use => (use.ProbePadding > 0, use.Clients + use.HalfOpen));
        return new ReportConnections { Networks = { ordered.Take(FleetLimits.NetworksPerServer) } };
    }
}
