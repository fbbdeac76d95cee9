using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Health;

/// <summary>The leader's verdict on the VPN service of a node that is alive, and what it goes by. Times are milliseconds since 1970-01-01 UTC.</summary>
internal sealed record ServiceVerdict
{
    // All nodes apply these alike, so a change of one is a change of the protocol.
    private const long QuietMs = 3_600_000;
    private const uint MostLosses = 32;

    /// <summary>Before anything is known: the service is not held to be down.</summary>
    public static ServiceVerdict None { get; } = new() { IsDown = false, SinceUnixMs = 0 };

    /// <summary>Whether it is down: most observers get no answer, or it has not served for long enough since.</summary>
    public required bool IsDown { get; init; }

    /// <summary>When that changed last; 0 before the first loss.</summary>
    public required long SinceUnixMs { get; init; }

    /// <summary>
    /// Whether it has answered the observers' probe, so that its silence is a failure. Part of the state because a service that hangs is told from one that
    /// never says anything only by what it did before, which observers and leaders that have just started have not seen.
    /// </summary>
    public bool Answers { get; init; }

    /// <summary>How many times it was lost, each time within an hour of the time before.</summary>
    public uint Losses { get; init; }

    /// <summary>When it was lost last; 0 before the first loss.</summary>
    public long LostUnixMs { get; init; }

    /// <summary>Whether an operator has stopped it.</summary>
    public bool IsStopped { get; init; }

    /// <summary>How often operators had it started anew.</summary>
    public ulong Starts { get; init; }

    /// <summary>Since when a machine outside the fleet answers at the server's address; 0 if none does.</summary>
    public long StrangerSinceUnixMs { get; init; }

    /// <summary>The verdict once the service is lost.</summary>
    public ServiceVerdict Lose(long timeUnixMs) => this with
    {
        IsDown = true,
        SinceUnixMs = timeUnixMs,
        Losses = timeUnixMs - LostUnixMs > QuietMs ? 1 : Math.Min(Losses + 1, MostLosses),
        LostUnixMs = timeUnixMs,
    };

    /// <summary>The verdict once the service is back.</summary>
    public ServiceVerdict Restore(long timeUnixMs) => this with { IsDown = false, SinceUnixMs = timeUnixMs };

    /// <summary>What a snapshot holds of it.</summary>
    public ServiceVerdictRecord ToRecord(string node) => new()
    {
        Name = node,
        IsDown = IsDown,
        SinceUnixMs = SinceUnixMs,
        Answers = Answers,
        Losses = Losses,
        LostUnixMs = LostUnixMs,
        IsStopped = IsStopped,
        Starts = Starts,
        StrangerSinceUnixMs = StrangerSinceUnixMs,
    };

    /// <summary>The verdict that <see cref="ToRecord"/> was called on.</summary>
    public static ServiceVerdict From(ServiceVerdictRecord record) => new()
    {
        IsDown = record.IsDown,
        SinceUnixMs = record.SinceUnixMs,
        Answers = record.Answers,
        Losses = record.Losses,
        LostUnixMs = record.LostUnixMs,
        IsStopped = record.IsStopped,
        Starts = record.Starts,
        StrangerSinceUnixMs = record.StrangerSinceUnixMs,
    };
}
