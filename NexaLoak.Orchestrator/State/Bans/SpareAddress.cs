using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Bans;

/// <summary>A further IPv4 address of a server, which users and observers do not learn until the server moves to it.</summary>
/// <param name="Address">The address.</param>
/// <param name="Server">The server's name.</param>
/// <param name="State">Whether it can be used.</param>
/// <param name="SinceUnixMs">When <paramref name="State"/> last changed.</param>
internal sealed record SpareAddress(string Address, string Server, SpareState State, long SinceUnixMs)
{
    public const int MaxPerServer = 8;

    /// <summary>They fit on one page of the API.</summary>
    public const int MaxPerFleet = 1_000;

    /// <summary>For one in use, the server's address before its first spare. Its outgoing connections still come from there.</summary>
    public string MainAddress { get; init; } = "";

    /// <summary>Whether the operator had confirmed a ban of <see cref="MainAddress"/>. Observers find any other ban again.</summary>
    public bool IsMainBanned { get; init; }

    public static SpareAddress From(SpareAddressRecord record) =>
        new(record.Address, record.Server, record.State, record.SinceUnixMs)
        {
            MainAddress = record.MainAddress,
            IsMainBanned = record.IsMainBanned,
        };

    public SpareAddressRecord ToRecord() =>
        new()
        {
            Address = Address,
            Server = Server,
            State = State,
            SinceUnixMs = SinceUnixMs,
            MainAddress = MainAddress,
            IsMainBanned = IsMainBanned,
        };
}
