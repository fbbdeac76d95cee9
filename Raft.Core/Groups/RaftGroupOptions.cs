using System.ComponentModel.DataAnnotations;

namespace Raft.Core.Groups;

/// <summary>Limits of groups that are created at run time. All other settings of a group are those of the node.</summary>
public sealed record RaftGroupOptions
{
    /// <summary>The largest <see cref="MaxGroups"/>.</summary>
    public const int GroupLimit = 4096;

    /// <summary>Maximum number of groups in the cluster, 1 to <see cref="GroupLimit"/>. The creating node's value applies.</summary>
    public int MaxGroups { get; init; } = 1024;

    /// <summary>Transfer leadership until each voter leads an equal share of the groups.</summary>
    public bool BalanceLeaders { get; init; } = true;

    /// <summary>Timeout for creating, getting or removing a group; greater than zero and at most an hour.</summary>
    public TimeSpan Timeout { get; init; } = TimeSpan.FromMinutes(1);

    /// <summary>Each group's <see cref="Consensus.RaftOptions.LogCacheBytes"/>; at least 0.</summary>
    public long LogCacheBytes { get; init; } = 128 << 10;

    /// <summary>Each group's <see cref="Consensus.RaftOptions.TrailingEntries"/>; at least 0.</summary>
    public int TrailingEntries
    {
        get;
        init => (field, HasFixedTrailing) = (value, true);
    } = 1_000;

    /// <summary>Each group's <see cref="Node.Snapshots.SnapshotPolicy.Entries"/>; at least 1.</summary>
    public int SnapshotEntries
    {
        get;
        init => (field, HasFixedSnapshots) = (value, true);
    } = 10_000;

    /// <summary>Each group's <see cref="Node.Snapshots.SnapshotPolicy.Bytes"/>; at least 1.</summary>
    public long SnapshotBytes
    {
        get;
        init => (field, HasFixedSnapshots) = (value, true);
    } = 4 << 20;

    /// <summary>A hosted node's <see cref="SharedTransport.MaxInflightBytes"/>; at least 1.</summary>
    public long MaxInflightBytes { get; init; } = SharedTransport.DefaultInflightBytes;

    internal bool HasFixedTrailing { get; private init; }

    internal bool HasFixedSnapshots { get; private init; }

    /// <summary>Checks the values.</summary>
    /// <exception cref="ValidationException">A value is out of range; the message names it and the range.</exception>
    public void Validate()
    {
        Require(MaxGroups is >= 1 and <= GroupLimit, nameof(MaxGroups), $"from 1 to {GroupLimit}");
        Require(Timeout > TimeSpan.Zero && Timeout <= TimeSpan.FromHours(1), nameof(Timeout), "greater than zero, and at most an hour");
        Require(LogCacheBytes >= 0, nameof(LogCacheBytes), "at least 0");
        Require(TrailingEntries >= 0, nameof(TrailingEntries), "at least 0");
        Require(SnapshotEntries >= 1, nameof(SnapshotEntries), "at least 1");
        Require(SnapshotBytes >= 1, nameof(SnapshotBytes), "at least 1");
        Require(MaxInflightBytes >= 1, nameof(MaxInflightBytes), "at least 1");
    }

    private static void Require(bool holds, string name, string bound)
    {
        if (!holds)
        {
            throw new ValidationException($"{nameof(RaftGroupOptions)}.{name} must be {bound}.");
        }
    }
}
