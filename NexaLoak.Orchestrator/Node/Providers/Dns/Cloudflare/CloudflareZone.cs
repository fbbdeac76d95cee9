namespace NexaLoak.Orchestrator.Providers.Dns.Cloudflare;

/// <summary>The zone that holds a name. Which one that is, is found out with the first request.</summary>
internal sealed class CloudflareZone
{
    private const string Active = "active";

    private readonly CloudflareClient _client;
    private readonly IReadOnlyList<string> _candidates;
    private readonly string? _configuredId;
    private volatile string _name;
    private volatile string? _id;

    /// <param name="client">The way to Cloudflare.</param>
    /// <param name="candidates">Names that the zone may have; the first that there is counts.</param>
    /// <param name="id">The zone's id, when the operator has chosen it.</param>
    private CloudflareZone(CloudflareClient client, IReadOnlyList<string> candidates, string? id)
    {
        _client = client;
        _candidates = candidates;
        _name = candidates[0];
        _id = _configuredId = id;
    }

    /// <summary>What the zone is called in messages; as long as it is not found, the name that lies in it.</summary>
    public string Name => _name;

    /// <summary>A zone that the operator has named.</summary>
    public static CloudflareZone Named(CloudflareClient client, string name, string? id) => new(client, [name], id);

    /// <summary>The zone of a name of which only the name is known: it is called like the name or like an end of it.</summary>
    public static CloudflareZone Of(CloudflareClient client, string domain)
    {
        string[] labels = domain.Split('.');
        return new CloudflareZone(client, [.. Enumerable.Range(0, labels.Length - 1).Select(first => string.Join('.', labels[first..]))], id: null);
    }

    /// <summary>True for an id as Cloudflare gives them.</summary>
    public static bool IsId(string text) => text.Length == 32 && text.All(char.IsAsciiHexDigitLower);

    /// <summary>The zone's id.</summary>
    /// <exception cref="DnsException">It can't be found out.</exception>
    public async Task<string> FindAsync(CancellationToken cancellationToken) => _id ?? (await ReadAsync(cancellationToken)).Id;

    /// <summary>Reads the zone again. Later requests follow it if another zone of the name has become the active one.</summary>
    /// <exception cref="DnsException">Cloudflare does not show it.</exception>
    public async Task<Zone> ReadAsync(CancellationToken cancellationToken)
    {
        foreach (string name in _candidates)
        {
            CloudflareResult<IReadOnlyList<Zone>> result = await _client.Zones.GetAsync(new ZoneFilter { Name = name }, cancellationToken);
            if (result.Outcome != CloudflareOutcome.Ok)
            {
                throw CloudflareFailure.Of(result, $"find the zone {name}", name, _client.TokenSource);
            }

            Zone[] zones = [.. result.Value.Where(zone => zone.Name == name && (_configuredId ?? zone.Id) == zone.Id)];
            if (zones.Length > 0)
            {
                _name = name;
                Zone chosen = Choose(name, zones);
                _id = chosen.Id;
                return chosen;
            }
        }

        throw new DnsException(DnsFailure.NotFound, _candidates is [var only]
            ? $"Cloudflare shows no zone {only} to the token in {_client.TokenSource}: check the zone's name, and that the token may read it (Zone:Read)."
            : $"Cloudflare shows no zone of {Name} to the token in {_client.TokenSource}. Give the token Zone:Read and DNS:Edit for that "
                + $"zone, or retire the name: 'nexaloak dns remove {Name} --leave-records'.");
    }

    /// <summary>Looks the zone up again next time: it may have been deleted and made anew.</summary>
    public void Forget() => _id = _configuredId;

    // Cloudflare also keeps zones that are on their way in or out, under the same name.
    private static Zone Choose(string name, Zone[] zones)
    {
        Zone[] likely = Array.FindAll(zones, zone => zone.Status == Active) is { Length: > 0 } active ? active : zones;
        return likely is [var only] ? only : throw new DnsException(
            DnsFailure.NotFound,
            $"Cloudflare has {zones.Length} zones named {name}: {string.Join(", ", zones.Select(zone => $"{zone.Id} ({zone.Status})"))}. "
                + "Set dns.zoneId in the configuration to the ID of the right one.");
    }
}
