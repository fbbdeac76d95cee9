using NexaLoak.Orchestrator.Fleet.Mesh;
using NexaLoak.Orchestrator.Fleet.Mesh.Routing;

namespace NexaLoak.Orchestrator.Features.Mesh;

/// <summary>What this server knows of its link to another one, in microseconds. Thread-safe.</summary>
internal sealed class MeasuredLink(TimeProvider time)
{
    private const int Ways = 2;

    // The quickest one of several says what the link takes; the others waited for a busy processor, or until both ends had agreed on keys.
    private const int Pings = 3;

    // The other end of a new link comes up in a moment.
    private const uint FirstMs = 1_000;

    private readonly Lock _gate = new();
    private long _heard = time.GetTimestamp();
    private long? _pinged;
    private ulong _number;
    private bool _isAwaited;
    private bool _isNew = true;
    private int _answers;
    private long _quickest = ShortestWays.Unreachable;
    private long _latency = ShortestWays.Unreachable;
    private long _told = ShortestWays.Unreachable;
    private long _toldAt;

    /// <summary>What the fleet is told: half a round trip; <see cref="ShortestWays.Unreachable"/> for a link that does not answer.</summary>
    public long Told
    {
        get
        {
            lock (_gate)
            {
                return _told;
            }
        }
    }

    /// <summary>The number of the next ping; <c>null</c> while none is due.</summary>
    public ulong? NextPing(MeshSettings settings)
    {
        lock (_gate)
        {
            // One that was not answered may have got lost: it is repeated sooner.
            uint pause = !_isAwaited ? settings.SendPingIntervalMs : Math.Min(settings.SendPingIntervalMs, _isNew ? FirstMs : settings.TimeoutCheckIntervalMs);
            if (_pinged is { } last && time.GetElapsedTime(last).TotalMilliseconds < pause)
            {
                return null;
            }

            (_pinged, _isAwaited) = (time.GetTimestamp(), true);
            return ++_number;
        }
    }

    /// <summary>The answer to a ping has come.</summary>
    public void Take(ulong number, MeshSettings settings)
    {
        lock (_gate)
        {
            if (!_isAwaited || number != _number)
            {
                return;
            }

            (_isAwaited, _isNew, _heard, _answers) = (false, false, time.GetTimestamp(), _answers + 1);
            _quickest = Math.Min(_quickest, Math.Max(1, (long)time.GetElapsedTime(_pinged!.Value).TotalMicroseconds / Ways));
            if (_answers < Pings)
            {
                _pinged = null;
                return;
            }

            _latency = LatencyFilter.Next(_latency, _quickest, (int)settings.DampingResistance);
            (_answers, _quickest) = (0, ShortestWays.Unreachable);
        }
    }

    /// <summary>Looks whether there is something to tell: a link that comes or goes at once, another change when it matters.</summary>
    public void Judge(MeshSettings settings)
    {
        lock (_gate)
        {
            // The other half is for the way to the leader and back, so that traffic flows again within the whole.
            if (time.GetElapsedTime(_heard).TotalMilliseconds >= settings.PeerAliveTimeoutMs / 2)
            {
                (_latency, _answers, _quickest) = (ShortestWays.Unreachable, 0, ShortestWays.Unreachable);
            }

            if (settings.Rule.IsDue(_told, _latency, time.GetElapsedTime(_toldAt)))
            {
                (_told, _toldAt) = (_latency, time.GetTimestamp());
            }
        }
    }
}
