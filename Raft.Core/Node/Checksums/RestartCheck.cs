using Microsoft.Extensions.Logging;
using Raft.Core.Consensus;
using Raft.Core.Node.Restarts;

namespace Raft.Core.Node.Checksums;

/// <summary>
/// Has the leader compare a starting replica, whose stored or rebuilt state may be wrong, and then admits or refuses it. Used by the
/// node's loop only.
/// </summary>
/// <param name="core">The node's core.</param>
/// <param name="replica">This node's side of the comparison.</param>
/// <param name="guard"><c>null</c> for a durable state machine, which only the majority's verdict can stop.</param>
/// <param name="request">Asks the leader for a comparison.</param>
/// <param name="electionTicks">The election timeout.</param>
/// <param name="logger">The node's logger.</param>
internal sealed partial class RestartCheck(
    RaftCore core,
    ChecksumReplica replica,
    StateGuard? guard,
    Action request,
    int electionTicks,
    ILogger logger
)
{
    /// <summary>
    /// The timeout, in election timeouts. There is no result if the leader, or too many voters, have no comparable checksum.
    /// </summary>
    private const int Timeout = 5;

    /// <summary>The same while other replicas take part, so that a slow one is not overruled.</summary>
    private const int LongTimeout = 30;

    private readonly ILogger _logger = logger;
    private long _waitedTicks;
    private bool _hasEnded;
    private bool _hasPeers;
    private ChecksumRound? _firstUnopposed;
    private (ChecksumRound, Ruling?, ChecksumVerdict)? _judged;

    /// <summary>The storage was empty at the start.</summary>
    public required bool IsNew { get; init; }

    /// <summary>While this holds, the replica is not ready and its reads wait.</summary>
    public bool IsPending => !(guard?.IsAdmitted ?? (_hasEnded || IsNew)) && !core.Configuration.IsWitness(core.Id);

    /// <summary>Acts on the newest comparison, while the check is pending and the replica has caught up.</summary>
    /// <param name="tail">What was committed when this node found its leader.</param>
    public void Follow(ulong tail)
    {
        if (IsNew && guard?.FirstStateIndex > tail)
        {
            Admit(tail, isConfirmed: true);
            return;
        }

        // A comparison at an earlier index says nothing about the commands that the replica has missed.
        if (replica.Round is not { Own: { } own } round || round.Term != core.Term || (round.Index < tail && core.Role != Role.Leader))
        {
            return;
        }

        if (guard is null)
        {
            _hasEnded |= round.Verdict != ChecksumVerdict.Open;
        }
        else if (_judged != (round, round.OwnRuling, round.Verdict) && !(round.Index < guard.Doubt?.Index))
        {
            _judged = (round, round.OwnRuling, round.Verdict);
            Judge(guard, round, own);
        }
    }

    /// <summary>Counts a tick in which the replica has a leader and has caught up with it.</summary>
    public void Tick(ulong applied)
    {
        _hasPeers |= core.Role == Role.Leader ? replica.Round?.Announced.Count > 0 : replica.Round?.OwnRuling is not null;
        if (!IsPending || guard?.Refusal is not null || replica.IsComputing || replica.DueAt is not null)
        {
            return;
        }

        long timeout = guard is not null && _hasPeers && !replica.HasFailed ? LongTimeout : Timeout;
        if ((replica.IsIncomparable && core.Role != Role.Leader) || _waitedTicks >= timeout * electionTicks)
        {
            Admit(applied, isConfirmed: false);
            if (!IsPending)
            {
                LogNotCompared();
            }
        }
        else if (_waitedTicks++ % electionTicks == 0)
        {
            request();
        }
    }

    private void Judge(StateGuard state, ChecksumRound round, StateChecksum own)
    {
        Ruling ruling = (own.Matches(round.Majority), round.OwnRuling) switch
        {
            (false, _) => new(RulingKind.Opposed, round.Majority),

            // A replica that is slower than the comparisons answers too late for a ruling, so the majority's checksum must suffice.
            (_, { Kind: RulingKind.Open }) when round.Majority is not null && !state.NeedsConfirmation => new(RulingKind.Unopposed),
            (_, { } given) => given,
            (true, _) => new(RulingKind.Confirmed),
            _ => round.Verdict == ChecksumVerdict.Open ? Ruling.Open : new(RulingKind.Unopposed),
        };
        if (ruling.Kind == RulingKind.Opposed && !(state.AcceptsChange && round.Majority is null))
        {
            state.Objection ??= ruling.Expected is { } expected
                ? $"at index {round.Index}, it differs from the other replicas ({own.DescribeDifference(expected)})"
                : $"at index {round.Index}, it has the same state as a replica that has not reproduced its own";
        }
        else if (ruling.Kind == RulingKind.Unopposed && state.NeedsConfirmation && (_firstUnopposed ??= round) == round)
        {
            // The replicas that this comparison has admitted may clear the doubt in the next one.
            request();
        }
        else if (ruling.Kind == RulingKind.Confirmed || (ruling.Kind != RulingKind.Open && state.Objection is null))
        {
            Admit(round.Index, ruling.Kind == RulingKind.Confirmed);
        }
    }

    private void Admit(ulong index, bool isConfirmed)
    {
        (_hasEnded, _waitedTicks) = (true, 0);
        guard?.Admit(index, isConfirmed);
    }

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "This replica could not be compared with a majority after its restart; serving anyway"
    )]
    private partial void LogNotCompared();
}
