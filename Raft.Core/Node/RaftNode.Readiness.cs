using Raft.Core.Consensus;
using Raft.Core.Membership;

namespace Raft.Core.Node;

// From when on the node can serve. What was committed before it found its leader is told by a linearizable read, as to any other reader.
public sealed partial class RaftNode
{
    private const ulong Unknown = ulong.MaxValue;

    private (ulong Term, NodeId Leader) _followed;
    private ulong _tailRead;
    private ulong _tail = Unknown;
    private (ulong Commit, long Tick) _lastReplicated;
    private volatile bool _wasReady;

    /// <summary><see cref="RaftStatus.IsReady"/> is true, or has been since the start. Safe to read from any thread.</summary>
    internal bool HasBeenReady => _wasReady || Status.IsReady;

    /// <summary>The commit index when this node found its current leader; <c>null</c> until the leader has reported it.</summary>
    private ulong? Tail => Volatile.Read(ref _tail) is var tail && tail != Unknown ? tail : null;

    /// <summary>The leader has committed entries that this node lacks, and none has arrived for five election timeouts.</summary>
    private bool IsReplicationStalled => _ticksSeen - _lastReplicated.Tick > ForwardTicks;

    private void NoteReadiness() => _wasReady = _wasReady || (_apply.Applied >= Tail && Status.IsReady);

    private void WatchReplication()
    {
        if (_core.Role == Role.Leader || _core.CommitIndex != _lastReplicated.Commit || _core.CommitIndex >= _core.LeaderCommitIndex)
        {
            _lastReplicated = (_core.CommitIndex, _ticksSeen);
        }
    }

    private void AskForTail()
    {
        (ulong Term, NodeId Leader) now = (_core.Term, _core.Leader);
        if (now != _followed)
        {
            _followed = now;
            _tailRead = 0;
            Volatile.Write(ref _tail, Unknown);
        }

        if (_tailRead == 0 && !now.Leader.IsNone && !AwaitsFounding)
        {
            _tailRead = _core.RequestRead();
        }
    }

    private void TakeTail()
    {
        foreach (ReadState read in _ready.ReadList)
        {
            if (read.Context == _tailRead)
            {
                Volatile.Write(ref _tail, read.Index);
            }
        }

        if (_ready.FailedReadList.Contains(_tailRead))
        {
            _tailRead = 0;
        }
    }
}
