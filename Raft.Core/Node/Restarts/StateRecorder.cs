using System.Collections.Concurrent;
using Raft.Core.Log;
using Raft.Core.Node.Checksums;
using Raft.Core.StateMachine.Members;
using Raft.Core.Storage;

namespace Raft.Core.Node.Restarts;

/// <summary>Keeps the <see cref="StateRecord"/> up to date. Used by the apply loop, except where a member says otherwise.</summary>
/// <param name="record">The stored record, which this continues.</param>
/// <param name="probe">Computes the checksums.</param>
/// <param name="storage">Stores the record.</param>
internal sealed class StateRecorder(StateRecord record, StateProbe probe, IRaftStorage storage)
{
    private const int MaxRanges = 4;

    [ThreadStatic]
    private static BinaryWriter? _encoder;

    private readonly ConcurrentQueue<(ulong Index, StateChecksum Checksum)> _measured = new();
    private (ReplyHasher Hasher, ulong After)? _range;
    private ulong _lastReply = record.Last.Index;
    private ulong _measuredAt;
    private int _unorderedCount;
    private bool _hasChanged;

    public ChecksumBudget Budget { get; } = new();

    /// <summary>The index at which the last checksum was begun. Thread-safe.</summary>
    public ulong MeasuredAt => Volatile.Read(ref _measuredAt);

    /// <summary>A checksum or an unordered member waits for <see cref="Collect"/>. Thread-safe.</summary>
    public bool HasNews => !_measured.IsEmpty || probe.Unordered.Paths.Count != Volatile.Read(ref _unorderedCount);

    public ulong StateIndex => record.State?.Index ?? 0;

    public void OnReply(ulong index, ReadOnlySpan<byte> reply)
    {
        if (index > _lastReply)
        {
            (_range ??= (new ReplyHasher(probe), index - 1)).Hasher.Add(index, reply);
            (_lastReply, _hasChanged) = (index, true);
        }
    }

    public void OnRestored(SnapshotMetadata snapshot)
    {
        EndRange();
        record.DropBefore(snapshot.Id.Index);
        Budget.StateSize = snapshot.Size;
    }

    /// <summary>Later replies form a range of their own.</summary>
    public void EndRange()
    {
        UpdateRange();
        _range = null;
        record.Replies.RemoveRange(0, Math.Max(0, record.Replies.Count - MaxRanges));
    }

    /// <summary>Drops what a wrong or replaced state has computed.</summary>
    public void Forget()
    {
        (_range, record.State, _hasChanged) = (null, null, true);
        record.Replies.Clear();
    }

    /// <inheritdoc cref="StateProbe.ComputeAsync"/>
    public async Task<StateChecksum?> MeasureAsync(ulong index, bool inBackground, CancellationToken stop)
    {
        Volatile.Write(ref _measuredAt, index);
        Budget.Spend();
        if (probe.Typed is not null)
        {
            EndRange();
        }

        StateChecksum? checksum = await probe.ComputeAsync(index, inBackground, stop).ConfigureAwait(false);
        Budget.StateSize = checksum?.Size ?? ChecksumBudget.UnknownSize;
        if (checksum is not null)
        {
            _measured.Enqueue((index, checksum));
        }

        return checksum;
    }

    /// <summary>Adds the finished checksums to the record.</summary>
    public void Collect()
    {
        while (_measured.TryDequeue(out (ulong Index, StateChecksum Checksum) state))
        {
            if (state.Index > StateIndex || (state.Index == StateIndex && IsNew(state.Checksum)))
            {
                probe.Unordered.Share(state.Checksum);

                // The record has its own copy of the enums.
                (record.State, _hasChanged) = ((state.Index, state.Checksum with { Enums = EnumNumbering.None }), true);
            }
        }

        if (probe.Unordered.Paths.Count is var count && count != _unorderedCount)
        {
            (_unorderedCount, _hasChanged) = (count, true);
            probe.Unordered.Share(record.State?.Checksum);
        }

        // A hand-written checksum may change with the version, so the replies that it covers are still needed.
        while (record is { State.Checksum.Members: not null, Replies: [var oldest, ..] } && oldest.UpTo <= StateIndex)
        {
            record.Replies.RemoveAt(0);
        }
    }

    /// <summary>Writes the record if it has changed.</summary>
    public void Store(LogId applied)
    {
        if (!_hasChanged)
        {
            return;
        }

        UpdateRange();
        (record.Last, _hasChanged) = (applied, false);
        record.Enums = probe.Typed?.Enums ?? EnumNumbering.None;
        BinaryWriter encoder = _encoder ??= new BinaryWriter(new MemoryStream());
        var bytes = (MemoryStream)encoder.BaseStream;
        bytes.Position = 0;
        record.Write(encoder);
        storage.WriteStateRecord(bytes.GetBuffer().AsSpan(0, (int)bytes.Position));
    }

    private bool IsNew(StateChecksum checksum) =>
        record.State is not var (_, known)
        || (checksum.Format, checksum.Value, checksum.Program) != (known.Format, known.Value, known.Program);

    private void UpdateRange()
    {
        if (_range is not var (hasher, after))
        {
            return;
        }

        if (record.Replies is [.., var last] && last.After == after)
        {
            record.Replies.RemoveAt(record.Replies.Count - 1);
        }

        record.Replies.Add((after, _lastReply, hasher.Checksum));
    }
}
