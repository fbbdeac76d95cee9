using System.Text;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Traffic;

/// <summary>What a user has sent and received over all servers.</summary>
internal sealed record UserTraffic
{
    /// <summary>Days that are kept.</summary>
    public const int MostDays = 30;

    /// <summary>For how long after a report a user counts as online.</summary>
    public const long OnlineMs = 90_000;

    private readonly byte[] _days = [];

    /// <summary>Before the first byte.</summary>
    public static UserTraffic None { get; } = new();

    /// <summary>When a server last told of anything, in milliseconds since 1970-01-01 UTC.</summary>
    public long SeenUnixMs { get; init; }

    /// <summary>When an app last downloaded the subscription; 0 for never.</summary>
    public long FetchedUnixMs { get; init; }

    /// <summary>That app's name and version; empty if it is unknown.</summary>
    public string App { get; init; } = "";

    /// <summary>The devices that have downloaded the subscription with a hardware ID.</summary>
    public DeviceSlots Slots { get; init; } = DeviceSlots.None;

    /// <summary>Of a user on hold: the <see cref="FirstUse.Excess"/> at the last report.</summary>
    public ulong OnHoldBytes { get; init; }

    /// <summary>The usage of the period that was counted in last.</summary>
    public Usage Latest { get; init; } = Usage.None;

    /// <summary>That of the period which was counted in before, so that nothing is lost if the time turns out to be wrong.</summary>
    public Usage? Other { get; init; }

    /// <summary>Both together, by day. Each read unpacks it.</summary>
    public History Days
    {
        get => History.Unpack(_days);
        init => _days = value.Pack();
    }

    /// <summary>Its part of the state hash.</summary>
    public ulong DigestAs(ulong user) =>
        RowDigest.Of(_days, user, (ulong)SeenUnixMs, Latest.Digest, Other?.Digest ?? 0)
        ^ (FetchedUnixMs == 0 ? 0 : RowDigest.Of(Encoding.UTF8.GetBytes(App), user, (ulong)FetchedUnixMs))
        ^ (OnHoldBytes == 0 ? 0 : RowDigest.Of([], user, OnHoldBytes))
        ^ Slots.DigestAs(user);

    /// <summary>Whether the user is connected and does something.</summary>
    public bool IsOnline(long nowUnixMs) => SeenUnixMs != 0 && Math.Abs(nowUnixMs - SeenUnixMs) < OnlineMs;

    /// <summary>The usage of a period; <c>null</c> if nothing was counted in it.</summary>
    public Usage? In(long periodUnixMs) =>
        Latest.PeriodUnixMs == periodUnixMs ? Latest
        : Other?.PeriodUnixMs == periodUnixMs ? Other
        : null;

    /// <summary>Counts a server's report in a period.</summary>
    /// <param name="periodUnixMs">The period in which the traffic passed.</param>
    /// <param name="isPresent">Whether that is the present one. A late report displaces no later period.</param>
    /// <param name="report">The server, and what it reported.</param>
    public UserTraffic Add(long periodUnixMs, bool isPresent, UsageShare report)
    {
        Usage usage = (In(periodUnixMs) ?? new Usage(periodUnixMs, 0, 0)).Add(report.Server, report.Up, report.Down);
        Usage? displaced = Latest.Up + Latest.Down > 0 ? Latest : null;
        return Latest.PeriodUnixMs == periodUnixMs ? this with { Latest = usage }
            : isPresent || periodUnixMs > Latest.PeriodUnixMs ? this with { Latest = usage, Other = displaced }
            : Other?.PeriodUnixMs == periodUnixMs ? this with { Other = usage }
            : this;
    }

    /// <summary>The traffic without a server's shares.</summary>
    public UserTraffic Without(ulong server)
    {
        (UsageShare? latest, UsageShare? other) = (Latest.ShareOf(server), Other?.ShareOf(server));
        ulong bytes = (latest?.Up + latest?.Down ?? 0) + (other?.Up + other?.Down ?? 0);
        return bytes == 0
            ? this
            : this with { Latest = Latest.Without(server), Other = Other?.Without(server), Days = Days.Without(bytes, MostDays) };
    }

    /// <summary>What a snapshot holds of it.</summary>
    public UserTrafficRecord ToRecord(ulong user) => new()
    {
        User = user,
        SeenUnixMs = SeenUnixMs,
        FetchedUnixMs = FetchedUnixMs,
        App = App,
        OnHoldBytes = OnHoldBytes,
        HardwareIds = Slots.ToRecord(),
        PeriodUnixMs = Latest.PeriodUnixMs,
        Up = Latest.Up,
        Down = Latest.Down,
        Days = Days.ToRecord(),
        Shares = { Latest.ShareRecords() },
        Other = Other is null
            ? null
            : new UsageRecord { PeriodUnixMs = Other.PeriodUnixMs, Up = Other.Up, Down = Other.Down, Shares = { Other.ShareRecords() } },
    };

    /// <summary>What <see cref="ToRecord"/> was called on.</summary>
    public static UserTraffic From(UserTrafficRecord record) => new()
    {
        SeenUnixMs = record.SeenUnixMs,
        FetchedUnixMs = record.FetchedUnixMs,
        App = record.App,
        OnHoldBytes = record.OnHoldBytes,
        Slots = DeviceSlots.From(record.HardwareIds),
        Latest = Usage.From(record.PeriodUnixMs, record.Up, record.Down, record.Shares),
        Other = record.Other is { } other ? Usage.From(other.PeriodUnixMs, other.Up, other.Down, other.Shares) : null,
        Days = History.From(record.Days),
    };
}
