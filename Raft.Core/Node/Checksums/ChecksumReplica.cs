using Microsoft.Extensions.Logging;
using Raft.Core.Consensus;
using Raft.Core.Node.Scheduling;
using Raft.Core.StateMachine;

namespace Raft.Core.Node.Checksums;

/// <summary>
/// This node's side of a checksum comparison: computes its checksum at the leader's index, and checks it against the result. Used by the
/// node's loop, except for the computation.
/// </summary>
/// <param name="core">The node's core.</param>
/// <param name="machine">The application's state machine.</param>
/// <param name="apply">Calls the state machine between two entries.</param>
/// <param name="scheduler">Computes the checksum of an immutable state in the background.</param>
/// <param name="post">Runs an action in the node's loop.</param>
/// <param name="send">Sends a message.</param>
/// <param name="logger">The node's logger.</param>
internal sealed partial class ChecksumReplica(
    RaftCore core,
    IStateChecksum machine,
    ApplyLoop apply,
    NodeScheduler scheduler,
    Action<Action> post,
    Action<Message> send,
    ILogger logger
)
{
    private readonly ILogger _logger = logger;

    /// <summary>Only checksums of the same format are comparable.</summary>
    public required ulong Format { get; init; }

    /// <summary>The last request came from a leader with another format.</summary>
    public bool IsIncomparable { get; private set; }

    /// <summary>The newest comparison that this node knows of.</summary>
    public ChecksumRound? Round { get; private set; }

    /// <summary>No entry beyond this index goes to the apply loop before the request for the checksum.</summary>
    public ulong? DueAt { get; private set; }

    public bool IsComputing { get; private set; }

    /// <summary>The last comparison that had a result found differences and no majority.</summary>
    public bool IsDisputed { get; private set; }

    /// <summary>A checksum from this process has been part of a comparison that had a result.</summary>
    public bool HasBeenCompared { get; private set; }

    /// <summary>A state machine that is still busy with an earlier checksum skips this one, or it might never apply a command.</summary>
    public void Begin(ChecksumRound round) => (Round, DueAt) = (round, IsComputing ? null : round.Index);

    public void OnRequest(in Message request)
    {
        if (request.Term != core.Term || request.From != core.Leader || core.Configuration.IsWitness(core.Id))
        {
            return;
        }

        IsIncomparable = request.LogTerm != Format;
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

        if (Round!.Number == request.ReadContext && Round.Verdict != ChecksumVerdict.Agreed && request.RejectHint != 0)
        {
            (Round.Verdict, Round.Majority) = ((ChecksumVerdict)request.RejectHint, request.Commit);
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
        HasBeenCompared |= round.Checksums.ContainsKey(core.Id);
        if (isDisputed || !round.Checksums.TryGetValue(core.Id, out ulong own) || core.IsStateDiverged == (own != round.Majority))
        {
            return;
        }

        core.SetDiverged(core.Id, own != round.Majority);
        if (core.IsStateDiverged)
        {
            LogDiverged(round.Index, own, round.Majority);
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
                return machine is IImmutableState ? Task.CompletedTask : computed;
            }
        );

    private async Task ComputeAsync(ChecksumRound round, bool isExact, CancellationToken stop)
    {
        ulong? checksum = null;
        try
        {
            if (isExact && machine is IImmutableState state)
            {
                Func<CancellationToken, ulong> compute = state.CaptureChecksum();
                await scheduler.SwitchTo(NodeWork.Snapshot);
                checksum = compute(stop);
            }
            else if (isExact)
            {
                checksum = await machine.ComputeChecksumAsync(stop).ConfigureAwait(false);
            }
        }
        catch (Exception error) when (error is not OperationCanceledException || !stop.IsCancellationRequested)
        {
            LogFailed(round.Index, error);
        }

        post(() => OnComputed(round, checksum));
    }

    private void OnComputed(ChecksumRound round, ulong? checksum)
    {
        IsComputing = false;
        if (checksum is { } own && round == Round)
        {
            round.Checksums[core.Id] = own;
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

        bool isKnown = Round!.Checksums.TryGetValue(core.Id, out ulong own);
        ChecksumAnswer answer = core.IsStateCopied ? ChecksumAnswer.Copied : ChecksumAnswer.Independent;
        send(
            new Message
            {
                Type = MessageType.ChecksumResponse,
                From = core.Id,
                To = core.Leader,
                Term = Round.Term,
                ReadContext = Round.Number,
                RejectHint = (ulong)(isKnown ? answer : ChecksumAnswer.None),
                Commit = own,
                Reject = core.IsStateDiverged,
            }
        );
    }

    [LoggerMessage(
        Level = LogLevel.Critical,
        Message = "This replica has diverged: its checksum at index {Index} is {Own:x16}, and the majority's is {Majority:x16}. "
            + "It serves no reads and does not lead. Stop it, delete its data, and let it rejoin"
    )]
    private partial void LogDiverged(ulong index, ulong own, ulong majority);

    [LoggerMessage(Level = LogLevel.Error, Message = "The replicas' states differ, and no checksum has a majority at {Round}")]
    private partial void LogDisputed(ChecksumRound round);

    [LoggerMessage(Level = LogLevel.Information, Message = "This replica agrees with the majority at index {Index}, and serves again")]
    private partial void LogAgreesAgain(ulong index);

    [LoggerMessage(Level = LogLevel.Error, Message = "The state machine could not compute its checksum at index {Index}")]
    private partial void LogFailed(ulong index, Exception error);
}
