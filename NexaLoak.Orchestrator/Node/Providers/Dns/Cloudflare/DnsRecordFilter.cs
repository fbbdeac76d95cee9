namespace NexaLoak.Orchestrator.Providers.Dns.Cloudflare;

/// <summary>Which records a list holds: those that match everything that is set.</summary>
internal sealed record DnsRecordFilter
{
    /// <summary>Only records of this type.</summary>
    public string? Type { get; init; }

    /// <summary>Only records of exactly this full name.</summary>
    public string? Name { get; init; }
}
