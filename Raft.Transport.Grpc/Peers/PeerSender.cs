using Raft.Core.Consensus;
using Raft.Core.Membership;
using Raft.Core.Transport;

namespace Raft.Transport.Grpc.Peers;

/// <summary>
/// Sends to one peer at one address. Each lane has a queue, a call and a connection of its own: on one connection, pieces of a snapshot that fill the
/// socket's buffers would keep heartbeats waiting, whatever HTTP/2 does. One thread sends; the rest is safe to use from any thread.
/// </summary>
internal sealed class PeerSender(LocalNode self, NodeId peer, Uri address) : IAsyncDisposable
{
    // On a slow link, one large message can hold up the heartbeats behind it for longer than an election timeout. For as long as it may be
    // under way, a copy of each heartbeat takes the other lane.
    private const int LargeMessageBytes = 32 << 10;
    private const int SlowestBytesPerSecond = 8 << 10;

    private readonly LaneSender _messages = new(self, peer, address, Lane.Main);
    private readonly LaneSender _snapshots = new(self, peer, address, Lane.Snapshot);
    private bool _used = true;
    private TimeSpan _congestedUntil;

    /// <summary>Where the peer is reached.</summary>
    public Uri Address => address;

    /// <summary>Sends the messages of a lane.</summary>
    public LaneSender this[Lane lane] => lane == Lane.Snapshot ? _snapshots : _messages;

    /// <summary>Begins to send.</summary>
    /// <param name="listener">Told when messages were lost, and when the peer has ended.</param>
    /// <param name="connectsEarly">Whether the main lane connects before there is anything to send.</param>
    public void Start(ITransportListener listener, bool connectsEarly = false)
    {
        _messages.Start(listener, connectsEarly);
        _snapshots.Start(listener);
    }

    /// <summary>Queues a message or drops it.</summary>
    public void Send(in Message message)
    {
        Volatile.Write(ref _used, true);
        this[message.Type == MessageType.SnapshotChunk ? Lane.Snapshot : Lane.Main].Send(message);
        if (message.Type is MessageType.HeartbeatRequest or MessageType.HeartbeatResponse)
        {
            if (_congestedUntil > TimeSpan.Zero && self.Time.GetElapsedTime(0) < _congestedUntil)
            {
                _snapshots.Send(message);
            }
        }
        else if (message.EntriesSize is >= LargeMessageBytes and long bytes)
        {
            TimeSpan until = self.Time.GetElapsedTime(0) + TimeSpan.FromSeconds((double)bytes / SlowestBytesPerSecond);
            _congestedUntil = until > _congestedUntil ? until : _congestedUntil;
        }
    }

    /// <summary>The peer has called: it is alive, so pauses before the next attempt to reach it end.</summary>
    public void OnContact()
    {
        Volatile.Write(ref _used, true);
        _messages.OnContact();
        _snapshots.OnContact();
    }

    /// <summary>True when something was sent to the peer, or it has called, since this was asked before.</summary>
    public bool TakeUsed() => Interlocked.Exchange(ref _used, false);

    public async ValueTask DisposeAsync()
    {
        await _messages.DisposeAsync().ConfigureAwait(false);
        await _snapshots.DisposeAsync().ConfigureAwait(false);
    }
}
