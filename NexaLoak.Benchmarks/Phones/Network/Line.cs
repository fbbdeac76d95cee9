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
        LineQuality[] routes = quality.Detour is var (_, detour) ? [quality, detour] : [quality];
        PacketQueue[] up = [.. routes.Select(route => new PacketQueue(route, route.UpMbits, new Random(2 * quality.Seed)))];
        PacketQueue[] down = [.. routes.Select(route => new PacketQueue(route, route.DownMbits, new Random((2 * quality.Seed) + 1)))];
        for (var clock = Stopwatch.StartNew(); !_isClosed; )
        {
            double now = clock.Elapsed.TotalMilliseconds;
            Move(_phoneEnd, up, _routerEnd, now);
            Move(_routerEnd, down, _phoneEnd, now);

            // A busy line wakes once a millisecond, not once a packet.
            int pause = (int)Math.Clamp(up.Concat(down).Min(queue => queue.NextDue) - now, 1, MaxPauseMs);
            TunDevice.WaitForAny(pause > 1 ? [_phoneEnd, _routerEnd] : [], pause);
        }
    }

    private void Move(TunDevice from, PacketQueue[] queues, TunDevice to, double now)
    {
        while (from.Read() is { } packet)
        {
            Interlocked.Add(ref _bytes, packet.Length);
            if (Firewall.Passes(packet, isOutgoing: from == _phoneEnd))
            {
                queues[TakesDetour(packet, isOutgoing: from == _phoneEnd) ? 1 : 0].Add(packet, now);
            }
        }

        foreach (PacketQueue queue in queues)
        {
            while (queue.Take(now) is { } packet)
            {
                to.Write(packet);
            }
        }
    }

    private bool TakesDetour(byte[] packet, bool isOutgoing) =>
        quality.Detour is var (server, _)
        && packet[0] >> 4 == 4
        && packet.AsSpan(isOutgoing ? 16 : 12, 4).SequenceEqual(server.GetAddressBytes());
}
