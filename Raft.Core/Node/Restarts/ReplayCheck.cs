using Microsoft.Extensions.Logging;
using Raft.Core.Node.Checksums;
using Raft.Core.StateMachine.Members;

namespace Raft.Core.Node.Restarts;

/// <summary>Compares the replay after a start with the stored record. Used by the apply loop; the results are thread-safe.</summary>
internal sealed partial class ReplayCheck
{
    private readonly StateRecord _expected;
    private readonly StateProbe _probe;
    private readonly ILogger _logger;
    private readonly Finding? _renumbered;
    private ReplyHasher _replies;
    private volatile Finding? _found;
    private volatile bool _isComplete;
    private ulong _evidence;

    /// <param name="expected">The check removes each part that it has compared.</param>
    /// <param name="probe">Computes the checksums.</param>
    /// <param name="logger">The node's logger.</param>
    /// <param name="onAccepted">See <see cref="OnAccepted"/>.</param>
    public ReplayCheck(StateRecord expected, StateProbe probe, ILogger logger, Action<string>? onAccepted)
    {
        (_expected, _probe, _replies, _logger, OnAccepted) = (expected, probe, new(probe), logger, onAccepted);
        if (string.Join("; ", probe.Typed?.Enums.FindDifferences(expected.Enums) ?? []) is [_, ..] enums)
        {
            string text = $"stored numbers have another meaning than before the restart ({enums})";
            _renumbered = new(text, EvidenceOf(expected.Last.Index, isState: true), IsConclusive: true);
        }

        probe.Unordered.Share(expected.State?.Checksum);
        OnRestored(0);
    }

    /// <summary>Receives a difference that the operator has accepted; <c>null</c> if none is accepted.</summary>
    public Action<string>? OnAccepted { get; }

    public bool IsComplete => _isComplete;

    /// <summary>What the replay has not reproduced.</summary>
    public string? Difference => _isComplete ? _found?.Text : null;

    /// <summary>The state has other values. Other replies or another order may only show that they depend on the process.</summary>
    public bool IsConclusive => _found?.IsConclusive == true;

    /// <inheritdoc cref="ReplicaReport.Evidence"/>
    public ulong Evidence => Volatile.Read(ref _evidence);

    /// <summary>The members of the recorded state, until it has been compared or skipped.</summary>
    public MemberChecksum? ExpectedMembers => _expected.State?.Checksum.Members;

    /// <summary>Drops a difference that is not conclusive, because a serving replica has the same state. Thread-safe.</summary>
    public void OnConfirmed()
    {
        if (Difference is { } text && !IsConclusive)
        {
            LogTolerated("a serving replica has the same state", text);
            _found = null;
        }
    }

    public void OnRestored(ulong index)
    {
        _expected.DropBefore(index);
        _replies = new(_probe);
        ulong replies = _expected.Replies is [.., var last] ? EvidenceOf(last.UpTo, isState: false) : 0;
        ulong state = _expected.State is { Index: var at } ? EvidenceOf(at, isState: true) : 0;
        Volatile.Write(ref _evidence, _found?.Evidence ?? Math.Max(replies, state));
        CompleteIfDone();
    }

    public void OnReply(ulong index, ReadOnlySpan<byte> reply)
    {
        if (_expected.Replies is [var range, ..] && index > range.After)
        {
            _replies.Add(index, reply);
        }
    }

    /// <summary>Whether <see cref="CompareAsync"/> must follow this entry, before the next one is applied.</summary>
    public bool IsDue(ulong index) => !_isComplete && (_expected.State?.Index == index || EndsRange(index));

    public async Task CompareAsync(ulong index, CancellationToken stop)
    {
        if (EndsRange(index))
        {
            CompareReplies(_expected.Replies[0]);
            _expected.Replies.RemoveAt(0);
            _replies = new(_probe);
        }

        if (_expected.State is var (at, expected) && at == index)
        {
            _expected.State = null;
            StateChecksum? actual = await _probe.ComputeAsync(index, inBackground: false, stop).ConfigureAwait(false);
            _probe.Unordered.Learn(actual, expected, areServed: false);

            // Earlier replies matter only if the states cannot be compared.
            _found = actual?.Matches(expected) switch
            {
                true => null,
                false => new Finding(
                    $"at index {index}, it differs from its state before the restart ({actual.DescribeDifference(expected)})",
                    EvidenceOf(index, isState: true),
                    IsConclusive: !actual.HasValuesOf(expected)
                ),
                null => _found,
            };
        }

        CompleteIfDone();
    }

    /// <summary>At the same index, a state is better evidence than replies.</summary>
    private static ulong EvidenceOf(ulong index, bool isState) => (2 * index) + (isState ? 1u : 0);

    private bool EndsRange(ulong index) => _expected.Replies is [var range, ..] && range.UpTo == index;

    private void CompareReplies((ulong After, ulong UpTo, StateChecksum Checksum) expected)
    {
        if (string.Join(", ", _replies.FindDifferences(expected.Checksum)) is not [_, ..] members)
        {
            return;
        }

        string text =
            $"a command from index {expected.After + 1} to {expected.UpTo} has another result than before the restart ({members})";
        if (expected.Checksum.Program == _probe.ConfiguredProgram && !_replies.HasOtherFailures(expected.Checksum))
        {
            LogTolerated("the program is unchanged", text);
        }
        else
        {
            _found ??= new(text, EvidenceOf(expected.UpTo, isState: false), IsConclusive: false);
        }
    }

    private void CompleteIfDone()
    {
        if (_isComplete || _expected is not { State: null, Replies: [] })
        {
            return;
        }

        _found = _renumbered ?? _found;
        if (_found is var (text, evidence, _))
        {
            OnAccepted?.Invoke(text);
            Volatile.Write(ref _evidence, OnAccepted is null ? evidence : 0);
            _found = OnAccepted is null ? _found : null;
        }

        _isComplete = true;
    }

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "This replica tolerates a difference, because {Reason}: {Difference}. Check that Apply is deterministic"
    )]
    private partial void LogTolerated(string reason, string difference);

    private sealed record Finding(string Text, ulong Evidence, bool IsConclusive);
}
