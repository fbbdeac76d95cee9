using NexaLoak.Orchestrator.Fleet.Countries;
using NexaLoak.Orchestrator.Fleet.Health;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Bans;

/// <summary>
/// Turns the observers' results into causes: a pure function. Each network is diagnosed alone, and a failure is compared only with what
/// the same observer found for the other servers.
/// </summary>
internal static class Diagnosis
{
    // Providers give a /24 to one site, and censors block up to a provider's /16.
    private const int SiteOctets = 3;
    private const int ProviderOctets = 2;

    /// <summary>One diagnosis for each network with an observer, in ascending order.</summary>
    public static IReadOnlyList<NetworkDiagnosis> Of(FleetData fleet, long nowUnixMs) =>
        [
            .. fleet
                .Bans.Observers.Values.GroupBy(observer => observer.Network)
                .OrderBy(network => network.Key, StringComparer.Ordinal)
                .Select(network => Diagnose(fleet, [.. network], nowUnixMs)),
        ];

    /// <summary>Whether a server is known to be in a country, so that reaching it from there crosses no border.</summary>
    public static bool IsDomestic(FleetNode node, string country) =>
        node.IsEntry || (country.Length > 0 && CountryCodes.Of(node.Profile.Country).Equals(country, StringComparison.OrdinalIgnoreCase));

    /// <summary>Whether a server is known to be outside a country.</summary>
    public static bool IsForeign(FleetNode node, string country) =>
        CountryCodes.Of(country).Length > 0 && CountryCodes.Of(node.Profile.Country).Length > 0 && !IsDomestic(node, country);

    /// <summary>Whether two addresses are in one /24.</summary>
    public static bool ShareSite(string one, string other) => SharePrefix(one, other, SiteOctets);

    /// <summary>Whether two addresses are in one /16.</summary>
    public static bool ShareProvider(string one, string other) => SharePrefix(one, other, ProviderOctets);

    /// <summary>
    /// Whether observers test a server. One that the fleet itself cannot reach is down, not banned. One that has only lost contact with the
    /// leader stays in DNS while other servers reach its port, so it is tested too.
    /// </summary>
    public static bool IsTested(FleetData fleet, FleetNode node) =>
        IsConnectedAndTested(fleet, node)
        || (
            fleet.Server(node) is { HasPublicAddress: true, Condition: NodeCondition.ControlUnreachable }
            && ServiceElectorate.Judge(fleet, node.Name) == ServiceState.Up
        );

    /// <summary>The same without the servers that have lost contact. A command handler reads it, so it must not change.</summary>
    public static bool IsConnectedAndTested(FleetData fleet, FleetNode node) =>
        !node.IsBehindNat && fleet.Server(node).Condition is NodeCondition.Healthy or NodeCondition.Banned;

    private static NetworkDiagnosis Diagnose(FleetData fleet, Observer[] all, long nowUnixMs)
    {
        Observer[] fresh = [.. all.Where(observer => observer.IsFresh(nowUnixMs))];
        Observer[] active = [.. fresh.Where(observer => observer.Source != Observer.Connections)];
        Observer[] blind = [.. active.Where(observer => observer.BlindSinceUnixMs > 0)];
        BlockCause outage =
            blind.Length * 2 <= active.Length ? BlockCause.None
            : blind.Any(observer => observer is { IsShutDown: true, AreControlsBlocked: false }) ? BlockCause.Shutdown
            : BlockCause.Unknown;
        var servers = new Dictionary<string, NetworkDiagnosis.Result>(StringComparer.Ordinal);
        foreach (FleetNode node in fleet.Nodes.Values)
        {
            // Silence lifts no ban: an observer's last result stands until one of its kind has a newer one.
            IEnumerable<Observer> silent = all.Except(fresh)
                .Where(observer => fleet.Bans.IsAccusedBy(observer, node))
                .Where(observer => !fresh.Any(other => other.Source == observer.Source && other.Of(node) is not null));
            if (Decide(fleet, fleet.Bans.Of(node) is null ? fresh : fresh.Concat(silent), node) is { } result)
            {
                servers[node.Name] = result;
            }
        }

        NetworkDiagnosis.Result[] working =
        [
            .. servers
                .Where(one => fleet.Nodes[one.Key] is var node && fleet.Server(node).Works && IsTested(fleet, node))
                .Select(one => one.Value),
        ];
        return new NetworkDiagnosis(all[0].Network, fresh, outage, servers)
        {
            Country = all[0].Country,
            IsCutOff =
                active.Length > 0
                && outage == BlockCause.None
                && working.Any(result => result.IsBlocked)
                && working.All(result => result.Cause != BlockCause.None),
        };
    }

    // Kinds of observers differ: an open connection does not contradict a stalled download. Within a kind, the majority counts.
    private static NetworkDiagnosis.Result? Decide(FleetData fleet, IEnumerable<Observer> observers, FleetNode node)
    {
        Observer[] tested = [.. observers.Where(observer => observer.Of(node) is not null)];
        Observer? accuser = tested.Any(observer => observer.Of(node)!.IsFailing)
            ? Majority(reach => reach.IsCut) ?? Majority(reach => reach.IsFailing)
            : null;
        return accuser is not null ? new(CauseOf(fleet, accuser, node), accuser.Of(node)!)
            : tested.Select(observer => observer.Of(node)!).MaxBy(reach => reach.GoodRounds) is { } best ? new(BlockCause.None, best)
            : null;

        // A probe tells the most kinds of blocks apart, and users' connections the fewest.
        Observer? Majority(Func<Reach, bool> holds) =>
            tested
                .GroupBy(observer => observer.Source)
                .Where(kind => kind.Count(observer => holds(observer.Of(node)!)) * 2 > kind.Count())
                .OrderBy(kind => (kind.Key != Observer.Probe, kind.Key == Observer.Connections))
                .FirstOrDefault()
                ?.First(observer => holds(observer.Of(node)!));
    }

    private static BlockCause CauseOf(FleetData fleet, Observer observer, FleetNode node)
    {
        Reach own = observer.Of(node)!;
        if (own.Class is ReachClass.Frozen or ReachClass.Policed)
        {
            return Ban.CauseOf(own.Class);
        }

        (FleetNode Node, Reach Reach)[] compared =
        [
            .. from other in fleet.Nodes.Values
            let reach = observer.Of(other)
            where reach is not null && (other == node || (IsTested(fleet, other) && !IsDomestic(other, observer.Country)))
            select (other, reach),
        ];
        Ban? known = BanFor(fleet, observer, node);
        return known is null && SharedCause(fleet, observer, own, compared) is { } shared ? shared
            : IsRange(node, own, known, compared) ? BlockCause.Range
            : BlockCause.Address;
    }

    // The ban that rests on what this observer still finds.
    private static Ban? BanFor(FleetData fleet, Observer observer, FleetNode node) =>
        fleet.Bans.Of(node) is { } ban && ban.Class == observer.Of(node)!.Class && ban.Networks.Contains(observer.Network) ? ban : null;

    // A name or port that works on most other servers is blocked only together with this address.
    private static BlockCause? SharedCause(FleetData fleet, Observer observer, Reach own, (FleetNode Node, Reach Reach)[] compared)
    {
        // Not every server has a second open port, so those that have one speak for the others.
        bool IsWitness((FleetNode Node, Reach Reach) one) =>
            one.Reach.Class == ReachClass.Port && !one.Reach.HasLeftBehind(own) && BanFor(fleet, observer, one.Node) is null;
        ReachClass filter = own.Class == ReachClass.Dark && compared.Any(IsWitness) ? ReachClass.Port : own.Class;
        int reached = compared.Count(one => !one.Reach.IsFailing && one.Reach.SinceUnixMs <= own.SinceUnixMs);
        int alike = compared.Count(one => one.Reach.Class == filter || one.Reach.Class == ReachClass.Dark);
        return filter is not (ReachClass.Name or ReachClass.Port) || alike <= reached ? null
            : filter == ReachClass.Name ? BlockCause.Name
            : BlockCause.Port;
    }

    // A range is blocked if it has at least two servers, and all fail alike. It stays so when the other server is deleted.
    private static bool IsRange(FleetNode node, Reach own, Ban? known, (FleetNode Node, Reach Reach)[] compared)
    {
        return Fails(SiteOctets, known?.Cause == BlockCause.Range ? 1 : 2) || Fails(ProviderOctets, 2);

        bool Fails(int octets, int servers)
        {
            Reach[] inside = [.. compared.Where(one => SharePrefix(one.Node.Address, node.Address, octets)).Select(one => one.Reach)];
            return inside.Length >= servers
                && inside.All(reach => reach.IsFailing && reach.Class == own.Class && !reach.HasLeftBehind(own));
        }
    }

    private static bool SharePrefix(string one, string other, int octets) =>
        one.AsSpan(0, one.AsSpan().CommonPrefixLength(other)).Count('.') >= octets;
}
