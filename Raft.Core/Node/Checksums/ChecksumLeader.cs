using Raft.Core.Consensus;
using Raft.Core.Membership;

namespace Raft.Core.Node.Checksums;

/// <summary>
/// The leader's side of a checksum comparison: picks an index that no replica has passed, collects the checksums, and announces the result.
/// It compares after its election, at each interval, for a restarted member, and before it sends a snapshot. Used by the node's loop only.
/// </summary>
/// <param name="core">The node's core.</param>
/// <param name="own">This node's replica.</param>
/// <param name="send">Sends a message.</param>
/// <param name="intervalTicks">From the end of a comparison to the next; at least an election timeout.</param>
/// <param name="electionTicks">The election timeout.</param>
internal sealed class ChecksumLeader(RaftCore core, ChecksumReplica own, Action<Message> send, long intervalTicks, int electionTicks)
{
    /// <summary>How many election timeouts to wait for missing responses, excluding the time to compute this node's checksum.</summary>
    private const int AnswerElections = 2;

    private long _ticks;
    private long _waitedTicks;
    private long? _closedAt;
    private bool _isRequested;

    private ChecksumRound? Round => core.Role == Role.Leader && own.Round?.Term == core.Term ? own.Round : null;

    public void Tick()
    {
        _ticks++;
        if (core.Role == Role.Leader && !core.IsStateDiverged && !own.IsComputing && IsRoundDue())
        {
            (_waitedTicks, _closedAt, _isRequested) = (0, null, false);
            own.Begin(new ChecksumRound(core.Term, (ulong)_ticks, core.LastLogId.Index));
            if (core.IsStateCopied)
            {
                own.Round!.Copies.Add(core.Id);
            }

            Announce(own.Round!);
        }
        else if (Round is { } round && _ticks % electionTicks == 0)
        {
            Announce(round);
        }

        core.IsSnapshotHeld = false;
        _waitedTicks += own.IsComputing ? 0 : 1;
        if (Round is { } open && _closedAt is null)
        {
            Decide(open, answered: NodeId.None);
        }

        core.HoldsSnapshots = Round is null || !(_ticks - _closedAt <= electionTicks);
    }

    public void OnResponse(in Message response)
    {
        // No round has the number 0, so older leaders ignore a restarted member's request.
        _isRequested |= response.ReadContext == 0 && response.Term == core.Term && HasState(response.From);
        if (Round is not { } round || response.Term != round.Term || response.ReadContext != round.Number || !HasState(response.From))
        {
            return;
        }

        core.SetDiverged(response.From, response.Reject);
        if ((ChecksumAnswer)response.RejectHint is ChecksumAnswer.Independent or ChecksumAnswer.Copied)
        {
            round.Checksums[response.From] = response.Commit;
        }
        else
        {
            // The member may have been rebuilt since its last answer.
            round.Checksums.Remove(response.From);
        }

        if ((ChecksumAnswer)response.RejectHint == ChecksumAnswer.Copied)
        {
            round.Copies.Add(response.From);
        }

        Decide(round, response.From);
    }

    private bool IsRoundDue() =>
        Round is null
        || (_isRequested && _closedAt is not null)
        || _ticks - _closedAt >= intervalTicks
        || (core.IsSnapshotHeld && _ticks - _closedAt > electionTicks);

    private bool HasState(NodeId member) => core.Configuration.Contains(member) && !core.Configuration.IsWitness(member);

    private void Decide(ChecksumRound round, NodeId answered)
    {
        bool isOver = _waitedTicks > AnswerElections * electionTicks;
        bool isNew = round.Decide(core.Configuration, isOver);
        if (isNew)
        {
            Announce(round);
        }

        if (round.Verdict == ChecksumVerdict.Agreed)
        {
            // The others first, so that a leader that has diverged hands over to none of them.
            // Each answer is judged once, because its sender may have been rebuilt since.
            foreach (
                (NodeId member, ulong checksum) in round.Checksums.Where(known => isNew ? known.Key != core.Id : known.Key == answered)
            )
            {
                core.SetDiverged(member, checksum != round.Majority);
            }

            core.IsStateCopied = false;
            isOver |= round.Checksums.ContainsKey(core.Id);
        }

        own.JudgeSelf();
        _closedAt ??= isOver ? _ticks : null;
    }

    /// <summary>Repeated each election timeout, for lost messages and restarted members. Older versions ignore it.</summary>
    private void Announce(ChecksumRound round)
    {
        foreach (NodeId member in core.Configuration.MemberSpan)
        {
            if (member != core.Id && HasState(member))
            {
                send(
                    new Message
                    {
                        Type = own.Format == 0 ? MessageType.ChecksumRequest : MessageType.VersionedChecksumRequest,
                        LogTerm = own.Format,
                        From = core.Id,
                        To = member,
                        Term = round.Term,
                        ReadContext = round.Number,
                        LogIndex = round.Index,
                        RejectHint = (ulong)round.Verdict,
                        Commit = round.Majority,
                    }
                );
            }
        }
    }
}
