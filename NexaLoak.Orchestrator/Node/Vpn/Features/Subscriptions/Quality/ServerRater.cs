using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Health;
using NexaLoak.Orchestrator.Fleet.Subscriptions.Quality;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Features.Subscriptions.Quality;

/// <summary>Rates the servers by their reports, once a period. It does no I/O. A new leader starts from the stored ratings.</summary>
internal sealed class ServerRater
{
    private const long FreshMs = 50_000;
    private const int MaxHistories = 50_000;

    private readonly Dictionary<(string Server, string Network), RatingHistory> _histories = [];
    private readonly Dictionary<string, IntakeLimit> _limits = [];

    /// <summary>The changes after another period; <c>null</c> for none.</summary>
    public RateServers? Next(FleetData fleet, long nowUnixMs)
    {
        Forget(fleet, nowUnixMs);
        string[] serving = [.. fleet.Nodes.Values.Where(node => fleet.Server(node).Serves).Select(node => node.Name)];
        ILookup<string, string> compared = Compare(fleet, serving, nowUnixMs).ToLookup(pair => pair.Server, pair => pair.Network);
        int lowestLoad = serving.Select(server => LoadOf(fleet, server, nowUnixMs)).DefaultIfEmpty().Min();
        HashSet<string> rated = [.. serving.Where(server => !fleet.QualityOf(server).Ratings.IsEmpty)];
        var command = new RateServers();
        foreach (string server in fleet.Nodes.Keys)
        {
            ServerQuality quality = fleet.QualityOf(server);
            IntakeLimit limit = _limits.GetValueOrDefault(server) ?? (_limits[server] = new IntakeLimit());
            int ratedOthers = rated.Count - (rated.Contains(server) ? 1 : 0);
            var change = new ServerRatings
            {
                Node = server,
                Ratings = { ChangedRatings(server, quality, compared[server], nowUnixMs) },
                RefusedPercent = limit.Next(quality.RefusedPercent, LoadOf(fleet, server, nowUnixMs), lowestLoad, ratedOthers, nowUnixMs),
            };
            if (change.Ratings.Count > 0 || change.RefusedPercent != quality.RefusedPercent)
            {
                command.Servers.Add(change);
            }
        }

        return command.Servers.Count > 0 ? command : null;
    }

    // Only the CPU counts. A server whose link fills up first is rated as slow instead.
    private static int LoadOf(FleetData fleet, string server, long nowUnixMs) =>
        Overload.IsReported(fleet, server) ? IntakeLimit.Overloaded
        : fleet.Vitals.GetValueOrDefault(server) is { } vitals && vitals.IsFresh(nowUnixMs) ? (int)vitals.Processor
        : 0;

    private List<(string Server, string Network)> Compare(FleetData fleet, string[] serving, long nowUnixMs)
    {
        List<(string, string)> compared = [];
        var networks =
            from server in serving
            let quality = fleet.QualityOf(server)
            where Math.Abs(nowUnixMs - quality.ReportedUnixMs) < FreshMs
            from report in quality.Networks.Values
            group (Server: server, Report: report, Class: quality.ClassIn(report.Network)) by report.Network;
        foreach (var network in networks)
        {
            bool hasGoodServer = serving.Any(server => fleet.QualityOf(server).ClassIn(network.Key) == ServiceClass.Good);
            foreach ((string server, NetworkQuality own, _) in network)
            {
                var others = network.Where(other => other.Server != server).ToList();

                // Two far servers must not clear each other while the near one happens to have no client.
                Comparison distance = Comparison.OfDistance(own, [.. others.Select(other => other.Report)]);
                bool mayClear = !hasGoodServer || others.Exists(other => other.Class == ServiceClass.Good);
                Comparison speed = Comparison.OfSpeed(own, [.. others.Select(other => other.Report)]);
                HistoryOf(server, network.Key).Add(mayClear ? distance : distance with { IsAsGood = false }, speed, nowUnixMs);
                compared.Add((server, network.Key));
            }
        }

        return compared;
    }

    private List<NetworkRating> ChangedRatings(string server, ServerQuality quality, IEnumerable<string> compared, long nowUnixMs)
    {
        List<NetworkRating> changed = [];
        int room = ServerQuality.MaxRatings - quality.Ratings.Count;
        foreach (string network in quality.Ratings.Keys.Union(compared))
        {
            NetworkRating stored = quality.Ratings.GetValueOrDefault(network) ?? new NetworkRating { Network = network };
            NetworkRating next = HistoryOf(server, network).Next(stored, nowUnixMs);
            if (!next.Equals(stored) && (quality.Ratings.ContainsKey(network) || room-- > 0))
            {
                changed.Add(next);
            }
        }

        return changed;
    }

    private RatingHistory HistoryOf(string server, string network) =>
        _histories.GetValueOrDefault((server, network)) ?? (_histories[(server, network)] = new RatingHistory());

    private void Forget(FleetData fleet, long nowUnixMs)
    {
        Array.ForEach([.. _limits.Keys.Except(fleet.Nodes.Keys)], server => _limits.Remove(server));
        var gone = _histories.Where(one => one.Value.IsObsolete(nowUnixMs) || !fleet.Nodes.ContainsKey(one.Key.Server));
        var oldest = _histories.OrderBy(one => one.Value.ComparedUnixMs).Take(_histories.Count - MaxHistories);
        Array.ForEach([.. gone.Concat(oldest)], one => _histories.Remove(one.Key));
    }
}
