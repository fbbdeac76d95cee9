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
/// <param name="pauseTicks">From the end of a comparison to the next, by the state's size; at least an election timeout.</param>
/// <param name="electionTicks">The election timeout.</param>
internal sealed class ChecksumLeader(
    RaftCore core,
    ChecksumReplica own,
    Action<Message> send,
    Func<long, long> pauseTicks,
    int electionTicks
)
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

    /// <summary>Begins another comparison once the current one has ended.</summary>
    public void Request() => _isRequested = true;

    public void OnResponse(in Message response)
    {
        // No round has the number 0, so older leaders ignore a restarted member's request.
        _isRequested |= response.ReadContext == 0 && response.Term == core.Term && HasState(response.From);
        if (Round is not { } round || response.Term != round.Term || response.ReadContext != round.Number || !HasState(response.From))
        {
            return;
        }

        core.SetDiverged(response.From, response.Reject);
        if (own.ExchangesReports && BinaryRecord.Detach(response, ReplicaReport.Read) is { } report)
        {
            round.Reports[response.From] = report;
            round.Announced.TryAdd(response.From, RulingKind.Open);
        }
        else
        {
            // An answer without a checksum replaces an earlier one too, because the member may have been rebuilt since.
            bool isKnown = (ChecksumAnswer)response.RejectHint is ChecksumAnswer.Independent or ChecksumAnswer.Copied;
            ulong evidence = response.Reject ? 0 : ReplicaReport.Conclusive;
            round.Reports[response.From] = new(ReplicaStanding.Serving, evidence, isKnown ? new(own.Format, response.Commit) : null);
            round.Announced.Remove(response.From);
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
        || _ticks - _closedAt >= pauseTicks(Round.Own?.Size ?? 0)
        || (core.IsSnapshotHeld && _ticks - _closedAt > electionTicks);

    private bool HasState(NodeId member) => core.Configuration.Contains(member) && !core.Configuration.IsWitness(member);

    private void Decide(ChecksumRound round, NodeId answered)
    {
        round.IsOverdue = _waitedTicks > AnswerElections * electionTicks;
        round.Reports[core.Id] = own.Report;
        round.FindUnordered(own.Unordered);
        bool isNew = round.Decide(core.Configuration, own.Format);
        if (isNew)
        {
            Announce(round);
        }

        foreach ((NodeId member, ReplicaReport report) in round.Reports.Where(known => known.Key != core.Id))
        {
            if (!report.IsServing && round.Announced[member] != round.RuleOn(member, core.Configuration).Kind)
            {
                Announce(round, member);
            }

            // The others first, so that a leader that has diverged hands over to none of them.
            // Each answer is judged once, because its sender may have been rebuilt since.
            if ((isNew || member == answered) && report.Checksum?.Matches(round.Majority) is { } matches)
            {
                core.SetDiverged(member, !matches || report.Standing == ReplicaStanding.Refused);
            }
        }

        core.IsStateCopied &= round.Verdict != ChecksumVerdict.Agreed;
        round.OwnRuling = round.RuleOn(core.Id, core.Configuration);
        own.JudgeSelf();
        _closedAt ??= round is { IsOverdue: true } or { Verdict: ChecksumVerdict.Agreed, Own: not null } ? _ticks : null;
    }

    /// <summary>Repeated each election timeout, for lost messages and restarted members. Older versions ignore it.</summary>
    private void Announce(ChecksumRound round)
    {
        foreach (NodeId member in core.Configuration.MemberSpan)
        {
            if (member != core.Id && HasState(member))
            {
                Announce(round, member);
            }
        }
    }

    private void Announce(ChecksumRound round, NodeId member)
    {
        Ruling ruling = round.RuleOn(member, core.Configuration) with { Process = round.Reports.GetValueOrDefault(member)?.Process ?? 0 };
        bool understandsRulings = round.Announced.ContainsKey(member);
        if (understandsRulings)
        {
            round.Announced[member] = ruling.Kind;
        }

        bool understandsVerdict = understandsRulings || round.Majority is null || round.Majority.Format == own.Format;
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
                RejectHint = (ulong)(understandsVerdict ? round.Verdict : ChecksumVerdict.Open),
                Commit = round.Majority?.Value ?? 0,
                Entries = own.ExchangesReports ? BinaryRecord.Attach(ruling.Write) : default,
            }
        );
    }
}
