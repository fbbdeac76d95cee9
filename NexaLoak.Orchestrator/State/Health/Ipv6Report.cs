using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Health;

/// <summary>One server's result for the VPN port at another server's IPv6 address.</summary>
internal sealed record Ipv6Report(string Address, bool IsUp)
{
    /// <summary>Reads a report from a snapshot.</summary>
    public static KeyValuePair<ReportKey, Ipv6Report> From(Ipv6ReportRecord record) =>
        new(new ReportKey(record.Observer, record.Target), new Ipv6Report(record.Address, record.IsUp));

    /// <summary>Writes the report for a snapshot.</summary>
    public Ipv6ReportRecord ToRecord(ReportKey key) =>
        new()
        {
            Observer = key.Observer,
            Target = key.Target,
            Address = Address,
            IsUp = IsUp,
        };
}
