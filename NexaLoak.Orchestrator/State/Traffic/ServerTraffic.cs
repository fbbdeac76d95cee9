using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Traffic;

/// <summary>What has passed through a server.</summary>
internal sealed record ServerTraffic
{
    /// <summary>Hours that are kept: thirty days.</summary>
    public const int Hours = 720;

    /// <summary>Before the first report.</summary>
    public static ServerTraffic None { get; } = new();

    /// <summary>By which numbering the server reports.</summary>
    public ulong Epoch { get; init; }

    /// <summary>The last report that has counted.</summary>
    public ulong Number { get; init; }

    /// <summary>What its users have sent, by hour.</summary>
    public History Up { get; init; } = History.None;

    /// <summary>What they have received, by hour.</summary>
    public History Down { get; init; } = History.None;

    /// <summary>How many users the last report named.</summary>
    public uint Users { get; init; }

    /// <summary>When that came.</summary>
    public long SeenUnixMs { get; init; }

    /// <summary>The time from which on its line's capacity is not spent; see <see cref="TrafficBudget"/>.</summary>
    public long BudgetFromUnixMs { get; init; }

    /// <summary>When a report last exceeded that; 0 if none has.</summary>
    public long RejectedUnixMs { get; init; }

    /// <summary>Its histories as a reader sees them now.</summary>
    public ServerTraffic AsOf(long nowUnixMs)
    {
        long hour = nowUnixMs / TimeSpan.MillisecondsPerHour;
        return this with { Up = Up.AsOf(hour, Hours), Down = Down.AsOf(hour, Hours) };
    }

    /// <summary>
    /// Whether a report has not been counted yet. A server sends one only after it saw the one before counted, so a gap means that a
    /// restore or a recovery has lost reports.
    /// </summary>
    public bool IsNew(ulong epoch, ulong number) => epoch == Epoch ? number > Number : epoch > Epoch;

    /// <summary>Whether a report is the next one.</summary>
    public bool IsNext(ulong epoch, ulong number) => epoch == Epoch ? number == Number + 1 : epoch > Epoch && number == 1;

    /// <summary>What a snapshot holds of it.</summary>
    public ServerTrafficRecord ToRecord(string node) => new()
    {
        Node = node, Epoch = Epoch, Number = Number, Up = Up.ToRecord(), Down = Down.ToRecord(), Users = Users, SeenUnixMs = SeenUnixMs,
        BudgetFromUnixMs = BudgetFromUnixMs, RejectedUnixMs = RejectedUnixMs,
    };

    /// <summary>What <see cref="ToRecord"/> was called on.</summary>
    public static ServerTraffic From(ServerTrafficRecord record) => new()
    {
        Epoch = record.Epoch, Number = record.Number, Up = History.From(record.Up), Down = History.From(record.Down), Users = record.Users, SeenUnixMs = record.SeenUnixMs,
        BudgetFromUnixMs = record.BudgetFromUnixMs, RejectedUnixMs = record.RejectedUnixMs,
    };
}
