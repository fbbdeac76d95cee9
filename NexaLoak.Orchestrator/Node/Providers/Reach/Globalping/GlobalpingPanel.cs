using System.Globalization;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Fleet.Bans;
using Place = NexaLoak.Orchestrator.Providers.Reach.Globalping.GlobalpingMeasurement.Place;

namespace NexaLoak.Orchestrator.Providers.Reach.Globalping;

/// <summary>
/// The networks that one round asks for. Globalping draws new probes for each measurement, but a verdict needs several rounds from the
/// same networks. So a round names the networks of the last one, and leaves only the vacant places to Globalping.
/// </summary>
internal sealed class GlobalpingPanel(GlobalpingOptions options, IEnumerable<Observer> kept)
{
    private const string Prefix = "AS";

    private readonly List<Place> _named =
    [
        .. from observer in kept.OrderByDescending(observer => observer.SeenUnixMs)
        where options.Countries.Contains(observer.Country)
        group observer by observer.Country into country
        from observer in country.Take(options.Probes)
        select new Place(observer.Country, long.Parse(observer.Network.AsSpan(Prefix.Length), CultureInfo.InvariantCulture)),
    ];

    /// <summary>The name of a probe's network.</summary>
    public static string NetworkOf(Place probe) => string.Create(CultureInfo.InvariantCulture, $"{Prefix}{probe.Asn}");

    /// <summary>The <c>locations</c> of a request.</summary>
    public JsonArray ToLocations() =>
        new([
            .. _named.Select(place => Location(place, limit: 1)),
            .. from country in options.Countries
            let vacant = options.Probes - _named.Count(place => place.Country == country)
            where vacant > 0
            select Location(new Place(country), vacant),
        ]);

    /// <summary>Vacates the places of the networks that had no probe for a measurement, and returns whether there were any.</summary>
    public bool VacateAllBut(IEnumerable<Place?> found) => _named.RemoveAll(place => !found.Contains(place)) > 0;

    private static JsonObject Location(Place place, int limit)
    {
        var location = new JsonObject
        {
            ["country"] = place.Country,
            ["tags"] = new JsonArray("eyeball-network"),
            ["limit"] = limit,
        };
        if (place.Asn > 0)
        {
            location["asn"] = place.Asn;
        }

        return location;
    }
}
