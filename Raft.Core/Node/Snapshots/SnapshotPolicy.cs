using System.ComponentModel.DataAnnotations;

namespace Raft.Core.Node.Snapshots;

/// <summary>
/// When a node takes a snapshot. If you set <see cref="Entries"/> or <see cref="Bytes"/>, it does so as soon as either is reached.
/// Otherwise both are minimums: the node also waits until the new entries are 1.5 times the size of the last snapshot (thesis,
/// section 5.1), and members raise the thresholds by different amounts, up to half, so that they save at different times.
/// </summary>
public sealed record SnapshotPolicy
{
    /// <summary>The threshold for the number of entries applied since the last snapshot. At least 1.</summary>
    public ulong Entries { get; init => (field, IsFixed) = (value, true); } = 100_000;

    /// <summary>The threshold for the bytes applied since the last snapshot, by <see cref="Log.Entry.Size"/>. At least 1.</summary>
    public long Bytes { get; init => (field, IsFixed) = (value, true); } = 64 << 20;

    /// <summary>A threshold was set explicitly.</summary>
    internal bool IsFixed { get; init; }

    /// <summary>Checks the values.</summary>
    /// <exception cref="ValidationException">A value is out of its bounds; the message names it and the bound.</exception>
    public void Validate()
    {
        if (Entries < 1 || Bytes < 1)
        {
            throw new ValidationException($"{nameof(SnapshotPolicy)}.{(Entries < 1 ? nameof(Entries) : nameof(Bytes))} must be at least 1.");
        }
    }
}
