using Raft.Core.Membership;
using Raft.Core.Quorums;
using Raft.Core.Replication;

namespace Raft.Core.Consensus;

// Linearizable reads without a log entry: thesis, section 6.4 (ReadIndex), on any member: a follower or learner asks the leader for the index.
public sealed partial class RaftCore
{
    private const int MaxRoundsForOthers = 4096;

    private readonly Queue<ReadRound> _reads = new();
    private readonly Queue<ReadRound> _earlyReads = new();
    private readonly Queue<ReadRound> _answeredReads = new();
    private readonly SortedDictionary<NodeId, ulong> _askers = [];
    private readonly List<ReadState> _confirmedReads = [];
    private readonly List<ulong> _failedReads = [];
    private readonly ulong _askOffset;
    private ulong _newestRead;
    private bool _readRoundDue;
    private bool _askDue;
    private int _askElapsed;
    private (long At, ulong Index)? _freshest;

    /// <summary>
    /// Starts a linearizable read on a leader, or on a follower or learner that knows the leader. Its number appears in
    /// <see cref="Ready.Reads"/> once a majority has confirmed the leadership with messages sent after this call. It appears in
    /// <see cref="Ready.FailedReads"/> instead if this node's role, term or leader changes first.
    /// </summary>
    /// <returns>The read's number, which is unique within this instance; 0 if no leader is known.</returns>
    public ulong RequestRead()
    {
        if (Leader.IsNone)
        {
            return 0;
        }

        var read = new ReadRound(++_newestRead, 0, Id, 0, _now);
        if (Role == Role.Leader)
        {
            BeginRound(read);
        }
        else
        {
            _reads.Enqueue(read);
            _askDue = true;
        }

        return read.Context;
    }

    /// <summary>
    /// Tries a read with bounded staleness from the last confirmed read or lease round, without messages. The state at
    /// <paramref name="index"/> includes every write that was acknowledged at least <paramref name="maxAge"/> ago. If this returns false,
    /// use <see cref="RequestRead"/>. Requires <see cref="AdvanceTime"/>.
    /// </summary>
    /// <param name="maxAge">The maximum staleness, in microseconds.</param>
    /// <param name="index">The index that must be applied before the read.</param>
    public bool TryBoundedStaleRead(long maxAge, out ulong index)
    {
        index = _freshest?.Index ?? 0;
        return _now - _freshest?.At <= maxAge;
    }

    /// <summary>Fails a follower's reads up to the given number, because their callers no longer wait.</summary>
    internal void ExpireReads(ulong context)
    {
        if (Role != Role.Leader)
        {
            Expire(_answeredReads);
            Expire(_reads);
        }

        void Expire(Queue<ReadRound> reads)
        {
            while (reads.TryPeek(out ReadRound read) && read.Context <= context)
            {
                _failedReads.Add(reads.Dequeue().Context);
            }
        }
    }

    /// <summary>
    /// Starts a read round. A new leader does not know the commit index until it has committed in its own term, so reads wait for that.
    /// </summary>
    private void BeginRound(in ReadRound read)
    {
        if (_log.CommitIndex < _termStart)
        {
            _earlyReads.Enqueue(read);
            return;
        }

        _reads.Enqueue(read with { Index = _log.CommitIndex });
        _readRoundDue = true;
        ReleaseReads();
    }

    private void StartReads()
    {
        while (_earlyReads.TryDequeue(out ReadRound read))
        {
            BeginRound(read);
        }
    }

    /// <summary>Handles a response in the current term, which proves that its sender followed this node after the round began.</summary>
    private void OnRoundConfirmed(Progress progress, in Message answer)
    {
        ulong context = Math.Min(answer.ReadContext, _newestRead);
        progress.LeasePromise = context >= progress.ReadContext ? answer.LeasePromise : progress.LeasePromise;
        progress.ConfirmRead(context);
        ReleaseReads();
    }

    /// <summary>A confirmation of a round confirms every earlier one: the message was sent after all of them began.</summary>
    private void ReleaseReads()
    {
        if (_reads.Count == 0)
        {
            return;
        }

        ulong confirmed = JointQuorum.CommittedIndex(
            Configuration,
            static (core, id) => id == core.Id ? core._newestRead : core.Counted(id)?.ReadContext ?? 0,
            this);
        while (_reads.TryPeek(out ReadRound read) && read.Context <= confirmed)
        {
            _reads.Dequeue();
            NoteReadQuorum(confirmed);
            RenewLease(read);
            ReleaseRead(read);
        }
    }

    private void ReleaseRead(in ReadRound read)
    {
        if (read.Begun is { } begun)
        {
            _freshest = (begun, read.Index);
        }

        if (read.Reader == Id)
        {
            _confirmedReads.Add(new ReadState(read.Context, read.Index));
        }
        else if (!read.Reader.IsNone)
        {
            _askers.Remove(read.Reader);
            Send(new Message
            {
                Type = MessageType.ReadIndexResponse,
                From = Id,
                To = read.Reader,
                Term = Term,
                LogIndex = read.Index,
                ReadContext = read.ReaderContext,
            });
        }
    }

    /// <summary>Sends one ReadIndex request for all pending reads. It is repeated in case the request or the response is lost.</summary>
    private void AskForReads()
    {
        if (!_askDue)
        {
            return;
        }

        _askDue = false;
        _askElapsed = 0;
        SendTermPromise(new Message { Type = MessageType.ReadIndexRequest, From = Id, To = Leader, Term = Term, ReadContext = _askOffset + _newestRead });
    }

    private void TickReads()
    {
        if (_reads.Count > 0 && ++_askElapsed >= _options.HeartbeatTicks)
        {
            _askDue = true;
        }
    }

    /// <summary>
    /// Starts a new read round, to confirm leadership after the request arrived. A repeated request waits for the round of the first. While
    /// too many rounds are pending, further requests are ignored, and their senders repeat them.
    /// </summary>
    private void AnswerReadIndexRequest(in Message message)
    {
        if (Role != Role.Leader)
        {
            SendTermPromise(new Message
            {
                Type = MessageType.ReadIndexResponse,
                From = Id,
                To = message.From,
                Term = Term,
                ReadContext = message.ReadContext,
                Reject = true,
            });
            return;
        }

        bool isFull = _reads.Count + _earlyReads.Count >= MaxRoundsForOthers;
        bool isRepeated = _askers.TryGetValue(message.From, out ulong pending) && pending == message.ReadContext;
        if (_progress.ContainsKey(message.From) && !isRepeated && !isFull)
        {
            _askers[message.From] = message.ReadContext;
            BeginRound(new ReadRound(++_newestRead, 0, message.From, message.ReadContext, _now));
        }
    }

    /// <summary>
    /// Resolves every read that began before the request was sent. Numbers on the wire have a random offset for each start, so a response
    /// to a request from before a crash matches no current read.
    /// </summary>
    private void HandleReadIndexResponse(in Message message)
    {
        ulong context = message.ReadContext - _askOffset;
        if (Role != Role.Follower || message.From != Leader || context > _newestRead)
        {
            return;
        }

        while (_reads.TryPeek(out ReadRound read) && read.Context <= context)
        {
            _reads.Dequeue();
            if (message.Reject)
            {
                _failedReads.Add(read.Context);
            }
            else
            {
                HearOfCommitted(message.LogIndex);
                _answeredReads.Enqueue(read with { Index = message.LogIndex });
            }
        }
    }

    /// <summary>Fails the pending reads, because their leader can no longer confirm them. Confirmed reads remain valid.</summary>
    private void FailReads()
    {
        _askDue = _readRoundDue = false;
        _askElapsed = 0;
        _askers.Clear();
        Fail(_reads);
        Fail(_earlyReads);
        Fail(_answeredReads);
    }

    private void Fail(Queue<ReadRound> reads)
    {
        while (reads.TryDequeue(out ReadRound read))
        {
            if (read.Reader == Id)
            {
                _failedReads.Add(read.Context);
            }
        }
    }

    /// <summary>
    /// Releases a follower's reads once their index is committed locally. Until then they can still fail, so that readers do not wait
    /// forever on a node that receives no more entries.
    /// </summary>
    private void ReleaseAnswered()
    {
        while (_answeredReads.TryPeek(out ReadRound read) && read.Index <= _log.CommitIndex)
        {
            ReleaseRead(_answeredReads.Dequeue());
        }
    }

    private void TakeReads(Ready ready)
    {
        ReleaseAnswered();
        ready.ReadList.AddRange(_confirmedReads);
        _confirmedReads.Clear();
        ready.FailedReadList.AddRange(_failedReads);
        _failedReads.Clear();
    }
}
