using System.ComponentModel.DataAnnotations;

namespace Raft.Core.Consensus;

/// <summary>Timing and limits of one node. Times are counted in ticks, whose length the node's driver chooses.</summary>
public sealed record RaftOptions
{
    /// <summary>
    /// The election timeout: ticks without a message from a leader before a node campaigns. The actual timeout is random, from this value
    /// to twice this value minus one.
    /// </summary>
    public int ElectionTicks { get; init; } = 10;

    /// <summary>Ticks between a leader's heartbeats; less than <see cref="ElectionTicks"/>.</summary>
    public int HeartbeatTicks { get; init; } = 1;

    /// <summary>
    /// Enables pre-vote: a node asks for votes before it increments its term, so that a reconnecting node does not depose a healthy leader
    /// (thesis, section 9.6).
    /// </summary>
    public bool PreVote { get; init; } = true;

    /// <summary>
    /// Enables check-quorum: a leader steps down if it does not hear from a majority for an election timeout, and a node that hears from a
    /// leader votes for no other candidate (thesis, sections 6.2 and 4.2.3).
    /// </summary>
    public bool CheckQuorum { get; init; } = true;

    /// <summary>
    /// Enables lease reads on the leader (<see cref="RaftCore.TryLeaseRead"/>). They assume that clock drift stays within
    /// <see cref="LeaseDriftPercent"/>. They require <see cref="CheckQuorum"/>, a majority with leases enabled (the leader counts only the
    /// time that they promise), and a clock that runs while the machine is suspended, as <see cref="Node.BootTimeProvider"/> does on Linux
    /// and Windows, but not on macOS.
    /// </summary>
    /// <remarks>
    /// A restarted node forgets a promise that its new options no longer make. When you turn leases off or shorten the election timeout,
    /// leave each node stopped for one election timeout.
    /// </remarks>
    public bool LeaseReads { get; init; }

    /// <summary>How much slower the leader's monotonic clock may run than any other member's, in percent, 0 to 90.</summary>
    public int LeaseDriftPercent { get; init; } = 10;

    /// <summary>
    /// The length of a tick in microseconds, from 1 to one minute. Needed only for <see cref="LeaseReads"/>, when you drive a
    /// <see cref="RaftCore"/> yourself. A <see cref="Node.RaftNode"/> sets it to its own tick interval.
    /// </summary>
    public long TickMicroseconds { get; init; }

    /// <summary>
    /// The election priority, 0 to 100. Members with lower values campaign later, but within one election timeout of the first. A more
    /// up-to-date log still wins. At 0, the node campaigns only when leadership is transferred to it, so no leader is elected if only this
    /// node has all committed entries.
    /// </summary>
    public int Priority { get; init; } = 100;

    /// <summary>The maximum payload of a command, in bytes; the same on all nodes. The storage and the transport may lower it.</summary>
    public int MaxEntryBytes { get; init; } = 1 << 20;

    /// <summary>
    /// The maximum size of the entries in one append message, in bytes of <see cref="Log.Entry.Size"/>. A single larger entry is sent
    /// alone. The transport's limit also applies.
    /// </summary>
    public int MaxAppendBytes { get; init; } = 1 << 20;

    /// <summary>The maximum number of append messages in flight to one follower.</summary>
    public int MaxInflightMessages { get; init; } = 256;

    /// <summary>The maximum bytes of entries in flight to one follower.</summary>
    public long MaxInflightBytes { get; init; } = 16 << 20;

    /// <summary>The maximum bytes of uncommitted entries on the leader. A single proposal is always accepted.</summary>
    public long MaxUncommittedBytes { get; init; } = 64 << 20;

    /// <summary>The maximum bytes of recent entries cached for lagging followers, in addition to those not yet durable.</summary>
    public long LogCacheBytes { get; init; } = 16 << 20;

    /// <summary>
    /// Entries that the log retains although a snapshot covers them, for followers that lag a little. Unless you set this, a node also
    /// limits them to 64 MiB or the snapshot's size, whichever is larger.
    /// </summary>
    public ulong TrailingEntries { get; init => (field, TrailingBytes) = (value, null); } = 10_000;

    /// <summary>
    /// The maximum number of entries before a snapshot that a leader retains for responsive followers that still need them. Unless you set
    /// this or <see cref="TrailingEntries"/>, a node also limits them to 1 GiB or four times the snapshot's size, whichever is larger. That
    /// limit does not apply to a durable state machine.
    /// </summary>
    public ulong MaxTrailingEntries { get; init => (field, MaxTrailingBytes) = (value, null); } = 1_000_000;

    /// <summary>The chunk size of a snapshot transfer, in bytes.</summary>
    public int SnapshotChunkBytes { get; init; } = 64 << 10;

    /// <summary>The maximum number of chunks that a follower has been sent but not written; the same on all nodes.</summary>
    public int MaxInflightSnapshotChunks { get; init; } = 16;

    /// <summary>The maximum snapshot bytes that a leader sends per tick, to all followers together; unlimited by default.</summary>
    public long SnapshotBytesPerTick { get; init; } = long.MaxValue;

    /// <summary>The maximum number of entries by which a learner may lag when it is promoted to voter.</summary>
    public ulong PromotionLag { get; init; } = 1_000;

    /// <summary>The byte limit of <see cref="TrailingEntries"/> for a small state; <c>null</c> if that was set explicitly.</summary>
    internal long? TrailingBytes { get; init; } = 64 << 20;

    /// <summary>
    /// The byte limit of <see cref="MaxTrailingEntries"/> for a small state; <c>null</c> if an entry limit was set explicitly.
    /// </summary>
    internal long? MaxTrailingBytes { get; init; } = 1 << 30;

    internal long ElectionMicroseconds => ElectionTicks * TickMicroseconds;

    /// <summary>The lease time that this node promises a leader, in microseconds: an election timeout less a tick, or none.</summary>
    internal ulong LeasePromise => LeaseReads ? (ulong)((ElectionTicks - 1) * TickMicroseconds) : 0;

    /// <summary>Rotates the order of fast elections, so that groups with the same members choose different leaders.</summary>
    internal ulong ElectionRotation { get; init; }

    /// <summary>Checks the values.</summary>
    /// <exception cref="ValidationException">A value is out of its bounds; the message names it and the bound.</exception>
    public void Validate()
    {
        Require(HeartbeatTicks >= 1, nameof(HeartbeatTicks), "at least 1");
        Require(ElectionTicks > HeartbeatTicks, nameof(ElectionTicks), $"greater than {nameof(HeartbeatTicks)}");
        Require(!LeaseReads || CheckQuorum, nameof(LeaseReads), $"off without {nameof(CheckQuorum)}");
        Require(LeaseDriftPercent is >= 0 and <= 90, nameof(LeaseDriftPercent), "from 0 to 90");
        Require(TickMicroseconds is >= 0 and <= 60_000_000, nameof(TickMicroseconds), "at most one minute");
        Require(!LeaseReads || TickMicroseconds > 0, nameof(TickMicroseconds), $"at least 1 with {nameof(LeaseReads)}");
        Require(Priority is >= 0 and <= 100, nameof(Priority), "from 0 to 100");
        Require(MaxEntryBytes >= 1, nameof(MaxEntryBytes), "at least 1");
        Require(MaxAppendBytes >= 1, nameof(MaxAppendBytes), "at least 1");
        Require(MaxInflightMessages >= 1, nameof(MaxInflightMessages), "at least 1");
        Require(MaxInflightBytes >= MaxAppendBytes, nameof(MaxInflightBytes), $"at least {nameof(MaxAppendBytes)}");
        Require(MaxUncommittedBytes >= 1, nameof(MaxUncommittedBytes), "at least 1");
        Require(LogCacheBytes >= 0, nameof(LogCacheBytes), "at least 0");
        Require(MaxTrailingEntries >= TrailingEntries, nameof(MaxTrailingEntries), $"at least {nameof(TrailingEntries)}");
        Require(SnapshotChunkBytes >= 1, nameof(SnapshotChunkBytes), "at least 1");
        Require(MaxInflightSnapshotChunks >= 1, nameof(MaxInflightSnapshotChunks), "at least 1");
        Require(SnapshotBytesPerTick >= 1, nameof(SnapshotBytesPerTick), "at least 1");

        static void Require(bool holds, string name, string bound)
        {
            if (!holds)
            {
                throw new ValidationException($"{nameof(RaftOptions)}.{name} must be {bound}.");
            }
        }
    }
}
