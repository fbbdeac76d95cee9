namespace NexaLoak.Orchestrator.Providers.Dns;

/// <summary>One address record of a served name.</summary>
/// <param name="Id">The DNS provider's id of the record.</param>
/// <param name="Address">The IPv4 or IPv6 address.</param>
/// <param name="Owner">Who made it; <c>null</c> when it is not ours, and then it is touched only if an operator wants that.</param>
/// <param name="TtlSeconds">Time to live in seconds; 1 stands for the provider's choice.</param>
internal sealed record DomainRecord(string Id, string Address, RecordOwner? Owner, int TtlSeconds)
{
    /// <summary>Whether the DNS provider answers with its own addresses, which a VPN can't use.</summary>
    public bool IsProxied { get; init; }

    /// <summary>What somebody else wrote at it; empty for a record of ours, and where nobody wrote anything.</summary>
    public string Comment { get; init; } = "";
}
