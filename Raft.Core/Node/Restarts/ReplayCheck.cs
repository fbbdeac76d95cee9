using Raft.Core.Node.Checksums;
using Raft.Core.StateMachine.Members;

namespace Raft.Core.Node.Restarts;

/// <summary>Compares the replay after a start with the stored record. Used by the apply loop; the results are thread-safe.</summary>
internal sealed class ReplayCheck
{
    private readonly StateRecord _expected;
    private readonly StateProbe _probe;
    private ReplyHasher _replies;
    private (string Text, ulong Evidence)? _found;
    private volatile bool _isComplete;
    private ulong _evidence;

    /// <param name="expected">The check removes each part that it has compared.</param>
    /// <param name="probe">Computes the checksums.</param>
    public ReplayCheck(StateRecord expected, StateProbe probe)
    {
        (_expected, _probe, _replies) = (expected, probe, new(probe));
        OnRestored(0);
    }

    /// <summary>Receives a difference that the operator has accepted; <c>null</c> if none is accepted.</summary>
    public Action<string>? OnAccepted { get; init; }

    public bool IsComplete => _isComplete;

    /// <summary>What the replay has not reproduced.</summary>
    public string? Difference => _isComplete ? _found?.Text : null;

    /// <inheritdoc cref="ReplicaReport.Evidence"/>
    public ulong Evidence => Volatile.Read(ref _evidence);

    /// <summary>The members of the recorded state, until it has been compared or skipped.</summary>
    public MemberChecksum? ExpectedMembers => _expected.State?.Checksum.Members;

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
            if (_replies.Contradicts(_expected.Replies[0].Checksum))
            {
                string text =
                    $"a command from index {_expected.Replies[0].After + 1} to {index} has another result than before the restart";
                _found ??= (text, EvidenceOf(index, isState: false));
            }

            _expected.Replies.RemoveAt(0);
            _replies = new(_probe);
        }

        if (_expected.State is var (at, expected) && at == index)
        {
            _expected.State = null;
            StateChecksum? actual = await _probe.ComputeAsync(index, inBackground: false, stop).ConfigureAwait(false);

            // Earlier replies matter only if the states cannot be compared.
            _found = actual?.Matches(expected) switch
            {
                true => null,
                false => (
                    $"at index {index}, it differs from its state before the restart ({actual.DescribeDifference(expected)})",
                    EvidenceOf(index, isState: true)
                ),
                null => _found,
            };
        }

        CompleteIfDone();
    }

    /// <summary>At the same index, a state is better evidence than replies.</summary>
    private static ulong EvidenceOf(ulong index, bool isState) => (2 * index) + (isState ? 1u : 0);

    private bool EndsRange(ulong index) => _expected.Replies is [var range, ..] && range.UpTo == index;

    private void CompleteIfDone()
    {
        if (_expected is not { State: null, Replies: [] })
        {
            return;
        }

        if (_found is var (text, evidence))
        {
            OnAccepted?.Invoke(text);
            Volatile.Write(ref _evidence, OnAccepted is null ? evidence : 0);
            _found = OnAccepted is null ? _found : null;
        }

        _isComplete = true;
    }
}
