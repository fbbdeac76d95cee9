using Raft.Core.Consensus;
using Raft.Core.Membership;

namespace Raft.Core.Node.Identity;

/// <summary>
/// Defers the bootstrap of an empty node until every other founder has answered that it has no history
/// (<see cref="RaftNodeOptions.WaitForAllFounders"/>). Every node answers, whatever its own options are. Used by the node's loop only.
/// </summary>
/// <remarks>
/// A majority of answers would not do: two wiped nodes of three are one. Questions and answers are identity notices, with the kind in
/// <see cref="Message.LogIndex"/>. <see cref="Message.LogTerm"/> is the asking node's storage ID plus the round, so that it ignores answers
/// to its former storage and to earlier rounds.
/// </remarks>
internal sealed class FounderPoll
{
    public const ulong Question = 1;
    public const ulong NoHistory = 2;

    private const ulong History = 3;

    private readonly RaftCore _core;
    private readonly OwnIdentity _own;
    private readonly Action<Message> _send;
    private readonly List<Admission> _storages = [];
    private volatile NodeId[] _awaited = [];
    private bool _isOpen;
    private ulong _round;
    private long _ticksToListen;

    /// <param name="core">The node's core.</param>
    /// <param name="own">The node's record.</param>
    /// <param name="send">Sends a message.</param>
    /// <param name="listenTicks">How long a sole founder, which has no node to ask, waits for a call from a former peer.</param>
    public FounderPoll(RaftCore core, OwnIdentity own, Action<Message> send, long listenTicks)
    {
        (_core, _own, _send, _ticksToListen) = (core, own, send, own.Founders.Members.Count == 1 ? listenTicks : 0);
        _isOpen = !own.Founders.IsEmpty && IsEmpty;
        if (_isOpen)
        {
            AwaitAll();
            _storages.Add(new Admission(core.Id, Generation: 0, own.Storage));
        }
    }

    /// <summary>The founders that have not answered; empty once the poll has ended. Safe to read from any thread.</summary>
    public IReadOnlyList<NodeId> Awaited => _awaited;

    private ulong Token => unchecked(_own.Storage + _round);

    private bool IsEmpty => _core is { Term: 0, LastLogId.Index: 0, IsRejoining: false };

    /// <summary>Answers a question, or records an answer.</summary>
    /// <param name="notice">Any identity notice.</param>
    /// <param name="sender">The identity that came with it.</param>
    /// <param name="hasHistory">Whether this node's log holds more than the bootstrap entry.</param>
    public void OnNotice(in Message notice, IdentityRecord? sender, bool hasHistory)
    {
        if (notice.LogIndex == Question)
        {
            // A wiped node that has learned a cluster's ID knows that there was data, although it has none.
            Send(notice.From, hasHistory || !_own.Cluster.IsNone ? History : NoHistory, notice.LogTerm);
        }

        if (!_isOpen || !_own.Founders.Contains(notice.From))
        {
            return;
        }

        if (sender is { } record)
        {
            NodeId from = notice.From;
            if (_storages.Exists(known => known.Member == from && known.Storage != record.Storage))
            {
                // The lost storage may have committed entries with founders that had answered before.
                _round++;
                AwaitAll();
            }

            _storages.RemoveAll(known => known.Member == from);
            _storages.Add(new Admission(from, Generation: 0, record.Storage));
        }

        if (notice.LogTerm == Token && notice.LogIndex == History)
        {
            Close();
        }
        else if (notice.LogTerm == Token && notice.LogIndex == NoHistory)
        {
            NodeId answered = notice.From;
            _awaited = [.. _awaited.Where(founder => founder != answered)];
        }
    }

    /// <summary>Asks the founders that have not answered.</summary>
    /// <returns>True when this call bootstrapped the node.</returns>
    public bool Tick()
    {
        if (!_isOpen || !IsEmpty)
        {
            Close();
            return false;
        }

        foreach (NodeId founder in _awaited)
        {
            Send(founder, Question, Token);
        }

        if (_awaited.Length > 0 || _ticksToListen-- > 0)
        {
            return false;
        }

        // A node that knows a cluster's ID asks only to learn of its loss: a late message may have brought the ID without the roster.
        if (!_own.Cluster.IsNone)
        {
            Close();
            return false;
        }

        // Every log of this cluster now comes with each founder's storage ID, so no candidate can take a wiped founder for a new one.
        _own.Merge(_storages);
        _core.Bootstrap(_own.Founders);
        Close();
        return true;
    }

    private void AwaitAll() => _awaited = [.. _own.Founders.Members.Where(member => member != _core.Id)];

    private void Close()
    {
        _isOpen = false;
        _awaited = [];
    }

    private void Send(NodeId to, ulong kind, ulong token) =>
        _send(
            new Message
            {
                Type = MessageType.HeartbeatResponse,
                From = _core.Id,
                To = to,
                LogIndex = kind,
                LogTerm = token,
            }
        );
}
