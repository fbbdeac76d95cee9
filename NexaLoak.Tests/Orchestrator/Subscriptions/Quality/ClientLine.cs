using System.Net;
using NexaLoak.Orchestrator.Features;

namespace NexaLoak.Tests.Orchestrator.Subscriptions.Quality;

/// <summary>The path between a client and a server, and the TCP counters that it produces.</summary>
/// <param name="Address">The client.</param>
/// <param name="RttMs">The round trip.</param>
/// <param name="Loss">The share of packets that is lost.</param>
/// <param name="Rate">In kB/s.</param>
internal sealed record ClientLine(IPAddress Address, double RttMs = 50, double Loss = 0, double Rate = 3_000)
{
    private const int PacketBytes = 1_400;
    private const int ProbeBytes = 8_000;
    private const double ReadingIntervalMs = 5_000;

    private static long s_cookies;

    public TcpStatistics[] Probe(Random random) => Download(ProbeBytes, random);

    /// <summary>A new connection at its end, and before that in its middle if a reading meets it.</summary>
    public TcpStatistics[] Download(int bytes, Random random)
    {
        int packets = 2 + (bytes / PacketBytes);
        int lost = Enumerable.Range(0, packets).Count(_ => random.NextDouble() < Loss);
        double rttMs = RttMs * (1 + (0.1 * random.NextDouble()));

        // Every tenth loss ends in a timeout.
        double busyMs = ((2 + Math.Log2(1 + (packets / 10.0))) * rttMs) + (bytes / Rate) + (lost * (200 + rttMs) / 10);
        var end = new TcpStatistics((ulong)Interlocked.Increment(ref s_cookies), Address)
        {
            MinRttMs = rttMs,
            Packets = packets + lost,
            Lost = lost,
            Acknowledged = bytes,
            BusyMs = busyMs,
        };
        TcpStatistics middle = end with
        {
            Packets = end.Packets / 2,
            Lost = lost / 2,
            Acknowledged = bytes / 2,
            BusyMs = busyMs / 2,
            Queued = bytes / 2,
        };
        return random.NextDouble() < busyMs / ReadingIntervalMs ? [middle, end] : [end];
    }
}
