using Microsoft.Extensions.Logging;
using Raft.Core.Consensus;
using Raft.Core.Node.Restarts;

namespace Raft.Core.Node.Checksums;

/// <summary>
/// This node's side of a checksum comparison: computes its checksum at the leader's index, and checks it against the result. Used by the
/// node's loop, except for the computation.
/// </summary>
/// <param name="core">The node's core.</param>
/// <param name="probe">Computes the checksum.</param>
/// <param name="apply">Calls the state machine between two entries.</param>
/// <param name="guard"><c>null</c> for a durable state machine, which does not rebuild its state at a start.</param>
/// <param name="post">Runs an action in the node's loop.</param>
/// <param name="send">Sends a message.</param>
/// <param name="logger">The node's logger.</param>
internal sealed partial class ChecksumReplica(
    RaftCore core,
    StateProbe probe,
    ApplyLoop apply,
    StateGuard? guard,
    Action<Action> post,
    Action<Message> send,
    ILogger logger
)
{
    private readonly ILogger _logger = logger;
    private ulong _leaderFormat;

    /// <inheritdoc cref="StateChecksum.Format"/>
    public ulong Format => probe.Format;

    /// <inheritdoc cref="ReplicaReport.Process"/>
    public required ulong Process { get; init; }

    /// <summary>A majority has contradicted the state that this replica served. It is stored, unlike a refusal at the start.</summary>
    public required bool IsDiverged { get; set; }

    /// <summary>How the state began to differ from the majority's; <c>null</c> if it agrees, or is not compared yet.</summary>
    public string? Difference { get; private set; }

    public UnorderedMembers Unordered => probe.Unordered;

    public bool ExchangesReports => guard is not null;

    public ReplicaReport Report
    {
        get
        {
            (ReplicaStanding standing, ulong evidence) = guard switch
            {
                { Replay.Difference: not null } => (ReplicaStanding.Refused, guard.Replay.Evidence),
                { Objection: not null } => (ReplicaStanding.Refused, 0UL),
                { IsAdmitted: false } => (ReplicaStanding.Starting, guard.Doubt is null ? guard.Replay.Evidence : 0),
                _ => (IsDisputed ? ReplicaStanding.Disputed : ReplicaStanding.Serving, IsDiverged ? 0 : ReplicaReport.Conclusive),
            };
            return new(standing, evidence, Round?.Own) { Process = Process };
        }
    }

    /// <summary>The last request came from a leader whose checksums this node cannot compare with its own.</summary>
    public bool IsIncomparable { get; private set; }

    /// <summary>The newest comparison that this node knows of.</summary>
    public ChecksumRound? Round { get; private set; }

    /// <summary>No entry beyond this index goes to the apply loop before the request for the checksum.</summary>
    public ulong? DueAt { get; private set; }

    public bool IsComputing { get; private set; }

    /// <summary>The last comparison that had a result found differences and no majority.</summary>
    public bool IsDisputed { get; private set; }

    /// <summary>The state machine threw when it last computed a checksum.</summary>
    public bool HasFailed { get; private set; }

    /// <summary>A state machine that is still busy with an earlier checksum skips this one, or it might never apply a command.</summary>
    public void Begin(ChecksumRound round) => (Round, DueAt) = (round, IsComputing ? null : round.Index);

    public void OnRequest(in Message request)
    {
        if (request.Term != core.Term || request.From != core.Leader || core.Configuration.IsWitness(core.Id))
        {
            return;
        }

        Ruling? ruling = ExchangesReports ? BinaryRecord.Detach(request, Ruling.Read) : null;
        _leaderFormat = request.LogTerm;
        IsIncomparable = ruling is null && _leaderFormat != Format && !StateChecksum.IsTyped(_leaderFormat & Format);
        if (IsIncomparable)
        {
            return;
        }

        core.IsStateCopied &= (ChecksumVerdict)request.RejectHint != ChecksumVerdict.Agreed;

        // A replica that is slower than the comparisons finishes the one whose verdict it has, or it would never be judged.
        if (Round is { Verdict: ChecksumVerdict.Agreed } && (DueAt is not null || IsComputing))
        {
            return;
        }

        if (Round?.Term != request.Term || Round.Number < request.ReadContext)
        {
            Begin(new ChecksumRound(request.Term, request.ReadContext, request.LogIndex));
        }

        if (Round!.Number == request.ReadContext)
        {
            Round.OwnRuling = ruling is null || ruling.Process == Process ? ruling : Ruling.Open;
            if (Round.Verdict != ChecksumVerdict.Agreed && request.RejectHint != 0)
            {
                Round.Verdict = (ChecksumVerdict)request.RejectHint;
                Round.Majority = Round.Verdict == ChecksumVerdict.Agreed ? ruling?.Expected ?? new(_leaderFormat, request.Commit) : null;
            }
        }

        JudgeSelf();
        Answer();
    }

    /// <summary>
    /// Requests the checksum from the apply loop once the round's entry is queued there. Returns false while that queue is full.
    /// </summary>
    public bool TryHand()
    {
        if (DueAt is null || DueAt > apply.Handed)
        {
            return true;
        }

        if (DueAt == apply.Handed && !(IsComputing = TryHand(Round!)))
        {
            return false;
        }

        DueAt = null;
        return true;
    }

    /// <summary>Checks this node's checksum against the result. Only a majority changes whether this node has diverged.</summary>
    public void JudgeSelf()
    {
        if (Round is not { Verdict: ChecksumVerdict.Agreed or ChecksumVerdict.Disputed } round)
        {
            return;
        }

        bool isDisputed = round.Verdict == ChecksumVerdict.Disputed;
        if (isDisputed && !IsDisputed)
        {
            LogDisputed(round);
        }

        IsDisputed = isDisputed;
        if (Report is { Standing: not ReplicaStanding.Refused } report)
        {
            Unordered.Learn(round.Own, round.Majority, report.IsServing);
        }

        if (round.Own?.Matches(round.Majority) is not { } matches)
        {
            return;
        }

        Difference = matches ? null : Difference ?? round.Own.DescribeDifference(round.Majority!);

        // A replica that has not served yet is refused instead, which leaves no trace for its previous version.
        if (IsDiverged != matches || (!matches && guard?.IsAdmitted == false))
        {
            return;
        }

        IsDiverged = !matches;
        core.SetDiverged(core.Id, IsDiverged || guard?.Refusal is not null);
        if (IsDiverged)
        {
            LogDiverged(round.Index, Difference!);
        }
        else
        {
            LogAgreesAgain(round.Index);
        }
    }

    private bool TryHand(ChecksumRound round) =>
        apply.TryHand(
            (isExact, stop) =>
            {
                Task computed = ComputeAsync(round, isExact, stop);
                return probe.Typed is null ? computed : Task.CompletedTask;
            }
        );

    private async Task ComputeAsync(ChecksumRound round, bool isExact, CancellationToken stop)
    {
        StateChecksum? checksum = null;
        if (isExact)
        {
            Task<StateChecksum?> computed = guard?.Recorder.MeasureAsync(round.Index, inBackground: true, stop)
                ?? probe.ComputeAsync(round.Index, inBackground: true, stop);
            checksum = await computed.ConfigureAwait(false);
        }

        post(() => OnComputed(round, checksum, hasFailed: isExact && checksum is null));
    }

    private void OnComputed(ChecksumRound round, StateChecksum? checksum, bool hasFailed)
    {
        (IsComputing, HasFailed) = (false, hasFailed);
        if (checksum is not null && round == Round)
        {
            round.Own = checksum;
            JudgeSelf();
            Answer();
        }
    }

    private void Answer()
    {
        if (core.Role == Role.Leader || core.Leader.IsNone)
        {
            return;
        }

        // A leader that ignores the report would count any checksum as a vote in its own format.
        ReplicaReport report = Report;
        bool isVote = Round!.OwnRuling is not null || (_leaderFormat == Format && report.Standing != ReplicaStanding.Refused);
        ChecksumAnswer answer = core.IsStateCopied ? ChecksumAnswer.Copied : ChecksumAnswer.Independent;
        send(
            new Message
            {
                Type = MessageType.ChecksumResponse,
                From = core.Id,
                To = core.Leader,
                Term = Round.Term,
                ReadContext = Round.Number,
                RejectHint = (ulong)(isVote && Round.Own is not null ? answer : ChecksumAnswer.None),
                Commit = Round.Own?.Value ?? 0,
                Reject = core.IsStateDiverged,
                Entries = Round.OwnRuling is null ? default : BinaryRecord.Attach(report.Write),
            }
        );
    }

    [LoggerMessage(
        Level = LogLevel.Critical,
        Message = "This replica has diverged: its state at index {Index} is not the majority's ({Difference}). "
            + "It serves no reads and does not lead. "
            + RaftHealth.DivergenceRemedy
    )]
    private partial void LogDiverged(ulong index, string difference);

    [LoggerMessage(Level = LogLevel.Error, Message = "The replicas' states differ, and no checksum has a majority at {Round}")]
    private partial void LogDisputed(ChecksumRound round);

    [LoggerMessage(Level = LogLevel.Information, Message = "This replica agrees with the majority at index {Index}, and serves again")]
    private partial void LogAgreesAgain(ulong index);
}
