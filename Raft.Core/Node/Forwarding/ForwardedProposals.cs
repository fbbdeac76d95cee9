using System.Runtime.InteropServices;
using Raft.Core.Consensus;
using Raft.Core.Log;
using Raft.Core.Membership;
using Raft.Core.Tracing;

namespace Raft.Core.Node.Forwarding;

/// <summary>
/// Commands that this node has sent to a leader. Their callers wait for its answer, then for this node's state machine to apply the
/// command, so that a read here finds it. Used by the node's loop only.
/// </summary>
/// <param name="seed">Differs at each start, so that a response to an earlier process is not mistaken for one to this process.</param>
/// <param name="groups">The load of all groups that share the transport, this one included; <c>null</c> without groups.</param>
internal sealed class ForwardedProposals(ulong seed, ForwardingLoad? groups)
{
    // Well below what a transport queues for one peer by default: a full queue drops messages, and their outcome would be unknown.
    private const int MaxCommands = 1024;
    private const long MaxBytes = 8 << 20;

    // Half of the messages for which the queue has room for each group.
    private const int ReservedCommands = 8;

    private readonly Dictionary<ulong, (NodeId Leader, ForwardedCall Call)> _asked = [];
    private readonly Dictionary<NodeId, long> _heardAt = [];
    private readonly PriorityQueue<(ForwardedCall Call, ProposalResult Result), ulong> _answered = new();
    private long _askedBytes;
    private ulong _next = (seed << ForwardDeduplicator.CounterBits) + 1;
    private (NodeId Leader, ulong Term) _asking;
    private bool _mayBatch;

    public bool IsIdle => _asked.Count == 0 && _answered.Count == 0;

    /// <summary>Ticks that the latest answer took.</summary>
    public long AnswerTicks { get; private set; }

    /// <summary>Takes the next message's worth of commands from the queue; false when it is empty or the window is full.</summary>
    public bool TryTakeBatch(ForwardQueue queue, RaftCore core, long maxBatchBytes, long tick, out Message message)
    {
        message = default;
        if (!HasRoom(queue))
        {
            return false;
        }

        // An older leader does not answer a batch, so commands travel alone until this one has said that it does.
        _mayBatch &= _asking == (core.Leader, core.Term);
        _asking = (core.Leader, core.Term);
        _heardAt.TryAdd(core.Leader, tick);
        ulong first = _next;
        List<Entry> entries = [];
        List<string?>? contexts = null;
        long bytes = 0;
        do
        {
            ForwardedCall call = queue.Take();
            _asked.Add(_next++, (core.Leader, call with { SentTick = tick }));
            _askedBytes += call.Size;
            groups?.Add(1, call.Size);
            bytes += call.Size;
            if (call.TraceContext is not null)
            {
                contexts ??= [];
                CollectionsMarshal.SetCount(contexts, entries.Count);
                contexts.Add(call.TraceContext);
            }

            entries.Add(new Entry(0, 0, EntryType.Command, call.Command));
        }
        while (_mayBatch && HasRoom(queue) && bytes + queue.NextSize <= maxBatchBytes);

        message = new Message
        {
            Type = MessageType.ForwardedProposal,
            From = core.Id,
            To = core.Leader,
            LogTerm = core.Term,
            ReadContext = first,
            Entries = entries.ToArray(),
            TraceContexts = TraceContextCodec.Encode(contexts),
        };
        return true;
    }

    public void OnContact(NodeId peer, long tick)
    {
        if (_heardAt.ContainsKey(peer))
        {
            _heardAt[peer] = tick;
        }
    }

    public void OnAnswer(in Message answer, long tick)
    {
        if (!_asked.TryGetValue(answer.ReadContext, out (NodeId Leader, ForwardedCall Call) asked) || asked.Leader != answer.From)
        {
            return;
        }

        Remove(answer.ReadContext, asked.Call);
        AnswerTicks = tick - asked.Call.SentTick;
        _mayBatch |= answer.AcceptsBatches && answer.From == _asking.Leader;
        if (answer.Reject)
        {
            asked.Call.Proposer.TrySetException(ReasonOf(answer));
            return;
        }

        ReadOnlySpan<Entry> reply = answer.Entries.Span;
        var result = new ProposalResult(answer.LogTerm, answer.LogIndex, reply.IsEmpty ? default : reply[0].Payload);
        _answered.Enqueue((asked.Call with { Command = default }, result), answer.LogIndex);
    }

    public void OnApplied(ulong applied)
    {
        while (_answered.TryPeek(out (ForwardedCall Call, ProposalResult Result) answered, out ulong index) && index <= applied)
        {
            _answered.Dequeue();
            answered.Call.Proposer.TrySetResult(answered.Result);
        }
    }

    /// <summary>Reports that messages to a node were lost, possibly including a command.</summary>
    public void OnUnreachable(NodeId peer)
        => Abandon(peer, static (leader, _, peer) => leader == peer, "The connection to the leader broke before it answered.");

    /// <summary>
    /// Gives up on former leaders that have been silent since a tick. A leader that transferred leadership still responds.
    /// </summary>
    public void GiveUpFormerLeaders(NodeId current, long silentSince) => Abandon(
        (current, silentSince, heardAt: _heardAt),
        static (leader, _, state) => leader != state.current && state.heardAt[leader] <= state.silentSince,
        "The leader changed before it answered.");

    /// <summary>Ends the calls that the node accepted before a tick.</summary>
    public void GiveUpOlderThan(long tick)
    {
        Abandon(tick, static (_, call, tick) => call.Tick < tick, "The leader did not answer in time.");
        if (_answered.Count > 0)
        {
            EndAnswered(tick);
        }
    }

    /// <summary>Ends all calls, because the node is stopping.</summary>
    public void EndAll(Exception? reason)
    {
        Abandon(0, static (_, _, _) => true, "The node stopped before the leader answered.", reason);
        EndAnswered(long.MaxValue);
    }

    private static Exception ReasonOf(in Message answer) => (ProposalStatus)Math.Min(answer.RejectHint, byte.MaxValue) switch
    {
        ProposalStatus.NotLeader => new NotLeaderException(NodeId.None),
        ProposalStatus.Appended when answer.LogIndex > 0 => new OutcomeUnknownException(
            $"The command was applied at index {answer.LogIndex}, and its reply is too large to send between nodes."),
        ProposalStatus.Appended => new OutcomeUnknownException(
            "The leader lost its leadership or stalled before the command was applied; it may or may not be applied."),
        var status => new ProposalDroppedException(status),
    };

    /// <summary>
    /// Whether the window has room. A group uses no more of it than remains free, so a busy group leaves room for the others.
    /// </summary>
    private bool HasRoom(ForwardQueue queue)
    {
        if (queue.Count == 0 || _asked.Count == 0)
        {
            return queue.Count > 0;
        }

        long commands = Math.Max(ReservedCommands, MaxCommands - (groups?.Commands ?? 0));
        return _asked.Count < commands && _askedBytes + queue.NextSize <= MaxBytes - (groups?.Bytes ?? 0);
    }

    private void Remove(ulong number, in ForwardedCall call)
    {
        _asked.Remove(number);
        _askedBytes -= call.Size;
        groups?.Add(-1, -call.Size);
    }

    /// <summary>
    /// Completes commands that the leader has applied, so their callers get the reply although this node has not applied them.
    /// </summary>
    private void EndAnswered(long before)
    {
        ((ForwardedCall Call, ProposalResult Result) Answered, ulong Index)[] all = [.. _answered.UnorderedItems];
        _answered.Clear();
        foreach (((ForwardedCall call, ProposalResult result), ulong index) in all)
        {
            if (call.Tick < before)
            {
                call.Proposer.TrySetResult(result with { IsPendingLocally = true });
            }
            else
            {
                _answered.Enqueue((call, result), index);
            }
        }
    }

    /// <summary>Fails the matching calls. The state is passed separately from the predicate, so that a tick allocates nothing.</summary>
    private void Abandon<TState>(TState state, Func<NodeId, ForwardedCall, TState, bool> which, string why, Exception? reason = null)
    {
        foreach ((ulong number, (NodeId leader, ForwardedCall call)) in _asked)
        {
            if (which(leader, call, state))
            {
                Remove(number, call);
                call.Proposer.TrySetException(new OutcomeUnknownException($"{why} The command may or may not be applied.", reason));
            }
        }
    }
}
