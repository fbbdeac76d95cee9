using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Traffic;

/// <summary>What a user has sent and received over all servers.</summary>
internal sealed record UserTraffic
{
    /// <summary>Days that are kept.</summary>
    public const int MostDays = 30;

    private const long OnlineMs = 90_000;

    /// <summary>Before the first byte.</summary>
    public static UserTraffic None { get; } = new();

    /// <summary>When a server last told of anything, in milliseconds since 1970-01-01 UTC.</summary>
    public long SeenUnixMs { get; init; }

    /// <summary>Since when the two counts below go on.</summary>
    public long PeriodUnixMs { get; init; }

    /// <summary>Bytes sent in the period.</summary>
    public ulong Up { get; init; }

    /// <summary>Bytes received in the period.</summary>
    public ulong Down { get; init; }

    /// <summary>Both together, by day.</summary>
    public History Days { get; init; } = History.None;

    /// <summary>Whether the user is connected and does something.</summary>
    public bool IsOnline(long nowUnixMs) => SeenUnixMs != 0 && nowUnixMs - SeenUnixMs < OnlineMs;

    /// <summary>What a snapshot holds of it.</summary>
    public UserTrafficRecord ToRecord(ulong user) => new() { User = user, SeenUnixMs = SeenUnixMs, PeriodUnixMs = PeriodUnixMs, Up = Up, Down = Down, Days = Days.ToRecord() };

    /// <summary>What <see cref="ToRecord"/> was called on.</summary>
    public static UserTraffic From(UserTrafficRecord record) => new()
    {
        SeenUnixMs = record.SeenUnixMs, PeriodUnixMs = record.PeriodUnixMs, Up = record.Up, Down = record.Down, Days = History.From(record.Days),
    };
}
