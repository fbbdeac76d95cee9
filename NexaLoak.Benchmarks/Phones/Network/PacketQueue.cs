namespace NexaLoak.Benchmarks.Phones.Network;

/// <summary>One direction of a line: random loss, a bottleneck with a drop-tail queue, and a delay. Times are in milliseconds.</summary>
internal sealed class PacketQueue(LineQuality quality, double megabits, Random losses)
{
    private const double MaxBacklog = 100;
    private const double MaxJitter = 5;
    private const double JitterPeriod = 200;

    private readonly Queue<(double Due, byte[] Bytes)> _packets = [];
    private (double Value, double Until) _jitter;
    private double _busyUntil;

    public double NextDue => _packets.TryPeek(out var next) ? next.Due : double.PositiveInfinity;

    public void Add(byte[] packet, double now)
    {
        if (losses.NextDouble() * 100 < quality.LossPercent || _busyUntil - now > MaxBacklog)
        {
            return;
        }

        if (now >= _jitter.Until)
        {
            _jitter = (Random.Shared.NextDouble() * MaxJitter, now + JitterPeriod);
        }

        _busyUntil = Math.Max(_busyUntil, now) + (packet.Length * 8 / (megabits * 1000));
        _packets.Enqueue((_busyUntil + (quality.RoundTripMs / 2) + _jitter.Value, packet));
    }

    /// <summary>The next packet if it is due. Jitter does not reorder them.</summary>
    public byte[]? Take(double now) => NextDue <= now ? _packets.Dequeue().Bytes : null;
}
