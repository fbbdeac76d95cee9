using System.Diagnostics;

namespace NexaLoak.Benchmarks.Phones.Network;

/// <summary>Carries packets between a phone and the router. Unlike netem, it needs no optional kernel module.</summary>
internal sealed class Line(NetworkNamespace router, NetworkNamespace phone, Subnet subnet, LineQuality quality) : IAsyncDisposable
{
    private const int MaxPauseMs = 200;

    private readonly TunDevice _phoneEnd = new(phone, subnet.Interface);
    private readonly TunDevice _routerEnd = new(router, subnet.Interface);
    private Task _forwarding = Task.CompletedTask;
    private volatile bool _isClosed;
    private long _bytes;

    public Firewall Firewall { get; } = new();

    /// <summary>The IP bytes that have entered it at either end.</summary>
    public long Bytes => Interlocked.Read(ref _bytes);

    public async Task OpenAsync()
    {
        await subnet.ConfigureAsync(router, phone, "cubic");
        _forwarding = Task.Factory.StartNew(Forward, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
    }

    public async ValueTask DisposeAsync()
    {
        using (_phoneEnd)
        using (_routerEnd)
        {
            _isClosed = true;
            await _forwarding;
        }
    }

    private void Forward()
    {
        var up = new PacketQueue(quality, quality.UpMbits, new Random(2 * quality.Seed));
        var down = new PacketQueue(quality, quality.DownMbits, new Random((2 * quality.Seed) + 1));
        for (var clock = Stopwatch.StartNew(); !_isClosed; )
        {
            double now = clock.Elapsed.TotalMilliseconds;
            Move(_phoneEnd, up, _routerEnd, now);
            Move(_routerEnd, down, _phoneEnd, now);

            // A busy line wakes once a millisecond, not once a packet.
            int pause = (int)Math.Clamp(Math.Min(up.NextDue, down.NextDue) - now, 1, MaxPauseMs);
            TunDevice.WaitForAny(pause > 1 ? [_phoneEnd, _routerEnd] : [], pause);
        }
    }

    private void Move(TunDevice from, PacketQueue queue, TunDevice to, double now)
    {
        while (from.Read() is { } packet)
        {
            Interlocked.Add(ref _bytes, packet.Length);
            if (Firewall.Passes(packet, isOutgoing: from == _phoneEnd))
            {
                queue.Add(packet, now);
            }
        }

        while (queue.Take(now) is { } packet)
        {
            to.Write(packet);
        }
    }
}
