namespace NexaLoak.Orchestrator.Providers.Dns.Cloudflare;

/// <summary>Which zones a list holds.</summary>
internal sealed record ZoneFilter
{
    /// <summary>Only the zone of this name.</summary>
    public string? Name { get; init; }
}
