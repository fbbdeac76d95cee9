using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Containment;
using NexaLoak.Orchestrator.Fleet.Countries;
using NexaLoak.Orchestrator.Fleet.Health;
using NexaLoak.Orchestrator.Fleet.Subscriptions.Quality;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Xray.Links;

namespace NexaLoak.Orchestrator.Features.Subscriptions;

/// <summary>
/// Decides which servers an app hears of, and in which order: pure functions. Those come first that its network reaches, and of
/// them those that serve it well. Among equals the fleet's strategy decides. Without one each user has a fixed order: many apps take the
/// first server, and all users would meet there.
/// </summary>
internal static class ServerOrder
{
    // What an app's settings can get around comes before what they can't.
    private const int Last = 4;

    // Spreads consecutive user numbers evenly over the percentages.
    private const ulong LotSpread = 37;

    /// <summary>The servers for a user who asks from a network.</summary>
    /// <remarks>
    /// An app with <paramref name="hasFailover"/> moves to the first server at each update. Its order therefore ignores what changes while
    /// all servers work: the strategy's measurements, whether other users of the network happen to use a server, and a short restart.
    /// </remarks>
    public static IReadOnlyList<OrderedServer> For(
        FleetData fleet, FleetUser user, string network, string country, long nowUnixMs, bool hasFailover = false)
    {
        Strategy strategy = hasFailover ? Strategy.Unspecified : fleet.Pools.StrategyOf("");
        OrderedServer[] all =
        [
            .. Chooser.Rank(fleet, fleet.Nodes.Values, strategy, user.Number, nowUnixMs)
                .Select(node => OrderedServer.Find(fleet, node, network, country)),
        ];

        // Beside an entry server, all others can be banned. Their IPv6 and CDN entries may still work.
        bool keepsBanned = !fleet.Containment.IsOn && !all.Any(server => fleet.Server(server.Node).Serves);
        OrderedServer[] serving = [.. all.Where(server => !fleet.Machines.IsTested(server.Node.Name)
            && fleet.Server(server.Node).OutOfServiceReason switch
        {
            UnassignReason.Unspecified => true,

            // Banned in one country is not banned in the next.
            UnassignReason.Banned => keepsBanned || server.Obstacle == ReachClass.Ok || server.Relays.Count > 0,
            UnassignReason.Drained => hasFailover && !fleet.Server(server.Node).IsDrained,
            _ => false,
        })];

        // An empty list would take from the app what it has.
        OrderedServer[] listed = Classify(fleet, serving.Length > 0 ? serving : all, user, network);
        return
        [
            .. listed.OrderBy(server =>
                fleet.Server(server.Node).Role == ServerRole.Entry
                    ? RankOfEntry(server, country)
                    : hasFailover && !keepsBanned && server is { Obstacle: ReachClass.Unknown, Relays: [] } ? Rank(ReachClass.Ok)
                    : Rank(server.Relays.Count > 0 || IsReachedButPoor(server) ? ReachClass.Unknown : server.Obstacle))
                .ThenByDescending(server => Disclosure.IsPrivate(fleet, server.Node))
                .ThenBy(server => server.Class),
        ];

        // Having users in the network is no reason to list a poor server before an untried one.
        bool IsReachedButPoor(OrderedServer server) =>
            !(hasFailover && !keepsBanned) && server is { Obstacle: ReachClass.Ok, Class: not ServiceClass.Good };
    }

    // A busy server counts as far for a share of the users who would come to it from a far or slow one. Its own users stay.
    private static OrderedServer[] Classify(FleetData fleet, OrderedServer[] servers, FleetUser user, string network)
    {
        bool isMoved = false;
        return Array.ConvertAll(servers, server =>
        {
            ServerQuality quality = fleet.QualityOf(server.Node.Name);
            ServiceClass rated = server.Relays.Count > 0 ? ServiceClass.Good : quality.ClassIn(network);
            bool isRefused = isMoved && user.Number * LotSpread % 100 < quality.RefusedPercent;
            isMoved |= rated != ServiceClass.Good;
            return server with { Class = rated == ServiceClass.Good && isRefused ? ServiceClass.Far : rated };
        });
    }

    /// <summary>The ways into one server, changed to what gets around an obstacle: another port, fewer connections that look like another browser's, or IPv6.</summary>
    /// <param name="ways">All of them.</param>
    /// <param name="server">The server.</param>
    /// <param name="ipv6">Its IPv6 address; <c>null</c> for none.</param>
    public static IEnumerable<ClientServer> Around(IReadOnlyList<ClientServer> ways, OrderedServer server, string? ipv6) =>
        server.Obstacle switch
        {
            ReachClass.Port => ways.OrderBy(way => way.Port == server.Node.ServicePort),
            ReachClass.Policed => ways.OrderByDescending(way => way.Network == "xhttp")
                .Select(way => way with { Fingerprint = way.ConfiguredFingerprint ?? OtherFingerprint(ways), IsSingle = true }),
            ReachClass.Dark when ipv6 is not null => ways.Select(way => way with { Host = ipv6 }),
            _ => ways,
        };

    /// <summary>The place of a server by what is in the way to it; 0 is the first.</summary>
    public static int Rank(ReachClass obstacle) => obstacle switch
    {
        ReachClass.Ok => 0,
        ReachClass.Unknown => 1,
        ReachClass.Policed => 2,
        ReachClass.Port => 3,
        _ => Last,
    };

    private static string OtherFingerprint(IReadOnlyList<ClientServer> paths) =>
        paths.Select(path => path.Fingerprint)
            .Where(name => name != Fingerprints.Default && paths.All(path => !path.HasFingerprint || Fingerprints.Suits(name, path)))
            .FirstOrDefault(Fingerprints.Alternative);

    // First, so that every app's group of servers has it. For a user who is known to be in another country it is a detour.
    private static int RankOfEntry(OrderedServer entry, string country) =>
        entry.Obstacle is ReachClass.Ok or ReachClass.Unknown
        && (country.Length == 0
            || CountryCodes.Of(entry.Node.Profile.Country) is var own && (own is "" || CountryCodes.IsSameCountry(own, country)))
            ? -1
            : Last;
}
