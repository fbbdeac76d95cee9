using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Membership.Addresses;

/// <summary>An address that becomes a server's once the leader has verified that the server's key answers there.</summary>
/// <param name="Address">The IPv4 address.</param>
/// <param name="SinceUnixMs">When it was first requested.</param>
/// <param name="IsOwn">Whether the server itself reported it. Such a request does not expire.</param>
internal sealed record AddressRequest(string Address, long SinceUnixMs, bool IsOwn)
{
    /// <summary>How long the leader tries an address that an operator or a planner has requested.</summary>
    public const long TimeoutMs = 120_000;

    public static AddressRequest? From(AddressRequestRecord? record) =>
        record is null ? null : new(record.Address, record.SinceUnixMs, record.IsOwn);

    public AddressRequestRecord ToRecord() =>
        new()
        {
            Address = Address,
            SinceUnixMs = SinceUnixMs,
            IsOwn = IsOwn,
        };
}
