using NexaLoak.Orchestrator.Fleet.Dns;

namespace NexaLoak.Orchestrator.Providers.Dns.Cloudflare;

/// <summary>The names that the token can reach: the configured one in its zone, and others wherever they lie.</summary>
internal sealed class CloudflareServiceDomains(CloudflareClient client, CloudflareSettings settings) : IServiceDomains, IDnsZones
{
    private readonly CloudflareZone _zone = CloudflareZone.Named(client, settings.Zone, settings.ZoneId);

    /// <inheritdoc/>
    public IServiceDomain Main => Find(settings.Domain);

    /// <inheritdoc/>
    public IServiceDomain Find(string name) => new CloudflareServiceDomain(client, ZoneOf(name), name, (int)settings.Ttl.TotalSeconds);

    /// <inheritdoc/>
    public IServiceDomain FindProxied(string name) => new CloudflareServiceDomain(client, ZoneOf(name), name, CloudflareServiceDomain.AutomaticTtl) { IsProxied = true };

    /// <inheritdoc/>
    public async Task<DnsZone> ReadZoneAsync(string name, CancellationToken cancellationToken)
    {
        Zone zone = await ZoneOf(name).ReadAsync(cancellationToken);
        return new DnsZone(zone.Name, zone.FindProblem());
    }

    private CloudflareZone ZoneOf(string name) => DomainName.IsWithin(name, settings.Zone) ? _zone : CloudflareZone.Of(client, name);
}
