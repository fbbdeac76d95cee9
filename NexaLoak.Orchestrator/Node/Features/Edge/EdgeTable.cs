using System.Collections.Immutable;
using System.Globalization;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Containment;
using NexaLoak.Orchestrator.Fleet.Countries;

namespace NexaLoak.Orchestrator.Features.Edge;

/// <summary>Which servers stand behind which name, and in which place of HAProxy's.</summary>
/// <param name="Names">The country's number by name.</param>
/// <param name="Places">Who is in each place of each backend, as <c>address:port</c>.</param>
internal sealed record EdgeTable(ImmutableSortedDictionary<string, int> Names, ImmutableSortedDictionary<(string Backend, int Place), string> Places)
{
    /// <summary>Of a HAProxy that was just started.</summary>
    public static EdgeTable Empty { get; } = new(ImmutableSortedDictionary.Create<string, int>(StringComparer.Ordinal), ImmutableSortedDictionary<(string, int), string>.Empty);

    /// <summary>The next table. A listed server keeps its position, because a move would end connections.</summary>
    public EdgeTable Follow(FleetData fleet)
    {
        // A user could read a private server's address from any site that shows its visitor's.
        fleet = Disclosure.ToAnyone(fleet);
        Pool[] pools = [.. fleet.Pools.Pools.Values.Where(pool => pool.Name.Length > 0)];
        ImmutableSortedDictionary<string, int> names = Names.RemoveRange(Names.Keys.Where(name => pools.All(pool => pool.Name != name)));
        foreach (Pool pool in pools.Where(pool => !names.ContainsKey(pool.Name)))
        {
            names = names.Add(pool.Name, Enumerable.Range(0, EdgeConfiguration.Countries).First(number => !names.ContainsValue(number)));
        }

        ImmutableSortedDictionary<(string, int), string> places = Settle(EdgeConfiguration.Everywhere, EdgeConfiguration.PlacesEverywhere, fleet);
        foreach (Pool pool in pools)
        {
            places = places.AddRange(Settle(EdgeConfiguration.BackendOf(names[pool.Name]), EdgeConfiguration.PlacesInCountry, FleetPools.Behind(fleet, pool.Name)));
        }

        return new EdgeTable(names, places);
    }

    /// <summary>The commands by which HAProxy gets from this one to the next.</summary>
    /// <param name="next">The next one.</param>
    /// <param name="map">The file of the names.</param>
    public IEnumerable<string> CommandsTo(EdgeTable next, string map) =>
    [
        .. Places.Keys.Except(next.Places.Keys).Select(gone => $"set server {NameOf(gone)} state maint"),
        .. next.Places.Except(Places).SelectMany(come => (string[])
        [
            $"set server {NameOf(come.Key)} addr {come.Value[..come.Value.LastIndexOf(':')]} port {come.Value[(come.Value.LastIndexOf(':') + 1)..]}", $"set server {NameOf(come.Key)} state ready",
        ]),
        .. Names.Keys.Except(next.Names.Keys).Select(gone => $"del map {map} {gone}"),
        .. next.Names.Where(name => !Names.ContainsKey(name.Key)).Select(come => $"add map {map} {come.Key} {EdgeConfiguration.BackendOf(come.Value)}"),
    ];

    private static string NameOf((string Backend, int Place) key) => $"{key.Backend}/{EdgeConfiguration.PlaceOf(key.Place)}";

    private ImmutableSortedDictionary<(string, int), string> Settle(string backend, int room, FleetData fleet)
    {
        string[] servers =
        [
            .. fleet.Nodes.Values.Where(node => fleet.Server(node).TakesDirectUsers)
                .Select(node => string.Create(CultureInfo.InvariantCulture, $"{node.Address}:{node.ServicePort}")).Take(room),
        ];
        ImmutableSortedDictionary<(string, int), string> places = ImmutableSortedDictionary<(string, int), string>.Empty
            .AddRange(Places.Where(place => place.Key.Backend == backend && servers.Contains(place.Value)).Select(place => KeyValuePair.Create((backend, place.Key.Place), place.Value)));
        foreach (string server in servers.Except(places.Values))
        {
            places = places.Add((backend, Enumerable.Range(0, room).First(place => !places.ContainsKey((backend, place)))), server);
        }

        return places;
    }
}
