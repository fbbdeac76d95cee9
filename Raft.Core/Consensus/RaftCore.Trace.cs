using Raft.Core.Membership;
using Raft.Core.Replication;

namespace Raft.Core.Consensus;

// What tests and traces see of the inside.
public sealed partial class RaftCore
{
    private readonly IRaftTrace? _trace;

    internal ElectionTimer ElectionTimer => _timer;

    internal Progress? ProgressOf(NodeId peer) => _progress.GetValueOrDefault(peer);

    private Message OwnVote => new() { Type = MessageType.VoteResponse, From = Id, To = Id, Term = Term };

    private Message OwnAcknowledgement(ulong index) => new() { Type = MessageType.AppendResponse, From = Id, To = Id, Term = Term, LogIndex = index };

    /// <summary>Traces an entry that the leader appended. The event gives its kind.</summary>
    private void TraceAppend(RaftTraceEvent what)
    {
        _trace?.OnEvent(this, what);
        _trace?.OnSend(this, OwnAcknowledgement(_log.LastIndex));
    }

    /// <summary>Traces the leader's own acknowledgement, except for entries of earlier terms that become durable late.</summary>
    private void TraceStable(ulong before)
    {
        if (_trace is not null && _log.StableIndex > before && _log.StableIndex >= _termStart)
        {
            _trace.OnReceive(this, OwnAcknowledgement(_log.StableIndex));
        }
    }
}
