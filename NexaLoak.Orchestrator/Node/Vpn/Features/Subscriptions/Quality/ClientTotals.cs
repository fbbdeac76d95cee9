namespace NexaLoak.Orchestrator.Features.Subscriptions.Quality;

/// <summary>What some connections of a client have shown in a period.</summary>
/// <param name="MinRttMs">The lowest of their shortest round trips.</param>
/// <param name="MaxRttMs">The highest of them.</param>
/// <param name="Packets">The packets with data that were sent.</param>
/// <param name="Lost">How many of them were retransmissions.</param>
/// <param name="Bytes">What was downloaded as fast as the line allowed.</param>
/// <param name="LineMs">How long the line needed for that, apart from round trips.</param>
internal readonly record struct ClientTotals(double MinRttMs, double MaxRttMs, long Packets, long Lost, long Bytes, double LineMs)
{
    /// <summary>In kB/s. A line of this rate is not called slow.</summary>
    public const int SufficientRate = 500;

    private const int MinPackets = 30;
    private const int MinBytes = 64 << 10;
    private const int BacklogBytes = 16 << 10;
    private const double InitialWindowBytes = 14_000;

    // For two TLS handshakes and the end of the connection.
    private const int FixedRoundTrips = 3;
    private const double UsualToMinRtt = 1.25;

    /// <summary>In thousandths; <c>null</c> after too few packets.</summary>
    public double? Loss => Packets >= MinPackets ? 1e3 * Lost / Packets : null;

    /// <summary>In kB/s; <c>null</c> after too few bytes.</summary>
    public double? Rate => Bytes >= MinBytes ? Bytes / LineMs : null;

    /// <summary>What a connection has done between two readings. For a new connection, the first is the default value.</summary>
    public static ClientTotals Between(TcpStatistics before, TcpStatistics now)
    {
        long bytes = now.Acknowledged - before.Acknowledged;
        double busyMs = Math.Max(1, now.BusyMs - before.BusyMs);

        // Without its handshakes and slow start, a small page or a distant server does not look throttled.
        bool wasBacklogged = before.Queued >= BacklogBytes;
        double roundTrips = (wasBacklogged ? 0 : FixedRoundTrips) + Math.Log2(1 + (bytes / InitialWindowBytes));
        double remainingMs = busyMs - (roundTrips * UsualToMinRtt * now.MinRttMs);

        // If hardly any time remains, the line's rate is unknown, but sufficient.
        double lineMs = Math.Max(remainingMs, Math.Min(busyMs / 4, bytes / (1.5 * SufficientRate)));

        // A low rate without a backlog is that of the content, such as a call. No progress at all is a gap in the signal, or a block.
        bool isBacklogged = wasBacklogged || now.Queued >= BacklogBytes;
        bool showsLine = isBacklogged ? bytes > 0 : bytes >= MinBytes / 2 && bytes / lineMs >= SufficientRate;
        long lost = Math.Max(0, now.Lost - before.Lost);
        return new(now.MinRttMs, now.MinRttMs, now.Packets - before.Packets, lost, showsLine ? bytes : 0, showsLine ? lineMs : 0);
    }

    public ClientTotals Add(ClientTotals other) =>
        new(
            Math.Min(MinRttMs, other.MinRttMs),
            Math.Max(MaxRttMs, other.MaxRttMs),
            Packets + other.Packets,
            Lost + other.Lost,
            Bytes + other.Bytes,
            LineMs + other.LineMs
        );
}
