using System.ComponentModel.DataAnnotations;
using Raft.Core.Consensus;
using Raft.Core.Groups;
using Raft.Core.Membership;
using Raft.Core.Node.Snapshots;

namespace Raft.Core.Node;

/// <summary>What a <see cref="RaftNode"/> needs to know to run.</summary>
public sealed record RaftNodeOptions
{
    /// <summary>Most a <see cref="TickInterval"/> can be: a minute.</summary>
    public static TimeSpan MaxTickInterval { get; } = TimeSpan.FromMinutes(1);

    /// <summary>This node; a member of <see cref="Configuration"/>, unless that is empty.</summary>
    public required NodeId Id { get; init; }

    /// <summary>
    /// The members that found the cluster, the same on all of them; <see cref="ClusterConfiguration.Empty"/> for a node that joins one. Looked at when the
    /// storage is empty: later the log knows the members.
    /// </summary>
    public required ClusterConfiguration Configuration { get; init; }

    /// <summary>
    /// With an empty storage, bootstrap only after every other founder has answered that it has no history; otherwise join their cluster.
    /// The same settings then serve for the first start and after a lost disk. The first start needs all founders, not just a majority.
    /// A sole founder instead listens for former peers for three election timeouts, or at most 3 s. Requires a storage with a
    /// <see cref="Storage.IRaftStorage.StorageId"/>. If it is not set either way, a founder with peers logs a warning.
    /// </summary>
    public bool WaitForAllFounders { get; init => (field, HasChosenFirstStart) = (value, true); }

    /// <summary><see cref="WaitForAllFounders"/> was set explicitly.</summary>
    internal bool HasChosenFirstStart { get; private init; }

    /// <summary>Length of a tick, at most a minute. Heartbeats and election timeouts are multiples of it (<see cref="RaftOptions"/>).</summary>
    public TimeSpan TickInterval { get; init; } = TimeSpan.FromMilliseconds(100);

    /// <summary>
    /// Ticks of several nodes of the process; its interval takes the place of <see cref="TickInterval"/>. <c>null</c> for a timer of the node's own. Not owned.
    /// </summary>
    public SharedTicker? Ticker { get; init; }

    /// <summary>Timing in ticks, and limits.</summary>
    public RaftOptions Raft { get; init; } = new();

    /// <summary>When snapshots are taken, of a state machine that can be saved.</summary>
    public SnapshotPolicy Snapshots { get; init; } = new();

    /// <summary>Greatest age of what a read with <see cref="ReadConsistency.BoundedStale"/> sees.</summary>
    public TimeSpan MaxStaleness { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>
    /// Pause between comparisons of the replicas, if the state machine is an <see cref="StateMachine.IStateChecksum"/>. Greater than zero;
    /// a value below the election timeout counts as that timeout. Unless you set it, the pause for a typed state is at least 4 s for each
    /// MiB of its JSON, which limits the checksums to less than 1 % of a core.
    /// </summary>
    public TimeSpan ChecksumInterval { get; init => (field, HasFixedChecksumInterval) = (value, true); } = TimeSpan.FromSeconds(10);

    /// <summary><see cref="ChecksumInterval"/> was set explicitly.</summary>
    internal bool HasFixedChecksumInterval { get; private init; }

    /// <summary>
    /// A node that starts before this time serves even if it has not reproduced its earlier state, unless a majority has another one.
    /// That changes acknowledged results, so use it only if all nodes refuse. It expires, so that it cannot be left on by mistake.
    /// </summary>
    public DateTimeOffset? AcceptChangedStateUntil { get; init; }

    /// <summary>A name for the cluster in metrics and traces; <c>null</c> for none.</summary>
    public string? ClusterId { get; init; }

    /// <summary>Calls (proposals, reads) that may wait for the node, and as many inputs of its peers; more are refused.</summary>
    public int MailboxCapacity { get; init; } = 65_536;

    /// <summary>Bytes that the commands among the waiting calls may have together; more are refused. At least <see cref="RaftOptions.MaxEntryBytes"/>.</summary>
    public long MailboxBytes { get; init; } = 64 << 20;

    /// <summary>Events that wait for a slow subscriber of <see cref="IRaft.WatchAsync"/> before its oldest is given up.</summary>
    public int EventCapacity { get; init; } = 256;

    /// <summary>
    /// Ticks that the oldest write may wait for the storage. Beyond, the node stops leading, if it can by handing over, and does not campaign until the
    /// storage answers: its followers would hear heartbeats of a leader that can't serve. A few election timeouts, more than the longest pause of a sound disk.
    /// </summary>
    public int MaxWriteStallTicks { get; init; } = 50;

    /// <summary>
    /// Ticks at which commands that the others have committed may wait for the leader's own disk, before it hands over; each at which its disk keeps up takes three
    /// back. Twice as many when it happens again soon; 0 for never.
    /// </summary>
    public int MaxSlowDiskTicks { get; init; } = 50;

    /// <summary>
    /// Ticks that the state machine may take for one step: a command, or a snapshot to restore or capture. Beyond, a leader hands its leadership over as with a storage that
    /// stalls, and does not campaign until the state machine returns: it could commit, and answer nobody. More than its longest sound step.
    /// </summary>
    public int MaxApplyStallTicks { get; init; } = 100;

    /// <summary>
    /// Entries that may wait for a leader's state machine once the oldest has waited for an election timeout. Beyond, the leader refuses
    /// commands as <see cref="ProposalStatus.Overloaded"/>.
    /// </summary>
    public int MaxApplyBacklog { get; init; } = 1_000;

    /// <summary>
    /// While the thread pool is starved, raise its minimum number of threads by up to 256, so that the transport can deliver heartbeats.
    /// This affects the whole process. The previous minimum returns five seconds after the starvation ends.
    /// </summary>
    public bool GrowThreadPool { get; init; } = true;

    /// <summary>Stop, without a failure, once this node is no member of its cluster any more. Otherwise it stays, and serves stale reads.</summary>
    public bool StopWhenRemoved { get; init; }

    /// <summary>
    /// Longest time that a stop may take. A leader gets up to half of it to hand over, and the state machine the same to return from the command that it
    /// is at; neither is waited for longer.
    /// </summary>
    public TimeSpan StopTimeout { get; init; } = TimeSpan.FromMilliseconds(900);

    /// <summary>Seed of the election timeouts' random numbers; by default another one at each start.</summary>
    public ulong? Seed { get; init; }

    /// <summary>Set for a node of <c>RaftGroups</c>: the metrics of all its groups together. Not owned.</summary>
    internal NodeMetrics? GroupMetrics { get; init; }

    /// <summary>Set for a node of <c>RaftGroups</c>: the node on which the process announces its stop.</summary>
    internal RaftNode? CatalogNode { get; init; }

    /// <summary>For a node of <c>RaftGroups</c>: the highest version at which the group may start. Called by the node's loop.</summary>
    internal Func<int>? MaxFirstVersion { get; init; }

    /// <summary>For a node of <c>RaftGroups</c>: the name of its group.</summary>
    internal string? GroupName { get; init; }

    /// <summary>Where to report broken rules to <c>raft-jepsen run</c>; <c>null</c> in production, where no rule is checked.</summary>
    internal string? ViolationDirectory { get; init; } = Environment.GetEnvironmentVariable(Rules.ViolationReport.DirectoryVariable);

    /// <summary>Checks the values.</summary>
    /// <exception cref="ValidationException">A value is out of its bounds; the message names it and the bound.</exception>
    public void Validate()
    {
        Require(TickInterval > TimeSpan.Zero && TickInterval <= MaxTickInterval, nameof(TickInterval), "greater than zero, and at most a minute");
        (Raft with { TickMicroseconds = (long)TickInterval.TotalMicroseconds }).Validate();
        Snapshots.Validate();
        if (!Configuration.IsEmpty && !Configuration.Contains(Id))
        {
            throw new ValidationException($"Node {Id} is not a member of the cluster {Configuration}.");
        }

        Require(MaxStaleness > TimeSpan.Zero, nameof(MaxStaleness), "greater than zero");
        Require(ChecksumInterval > TimeSpan.Zero, nameof(ChecksumInterval), "greater than zero");
        Require(MailboxCapacity >= 1, nameof(MailboxCapacity), "at least 1");
        Require(MailboxBytes >= Raft.MaxEntryBytes, nameof(MailboxBytes), $"at least {nameof(RaftOptions)}.{nameof(RaftOptions.MaxEntryBytes)}");
        Require(EventCapacity >= 1, nameof(EventCapacity), "at least 1");
        Require(MaxWriteStallTicks >= 1, nameof(MaxWriteStallTicks), "at least 1");
        Require(MaxSlowDiskTicks >= 0, nameof(MaxSlowDiskTicks), "at least 0");
        Require(MaxApplyStallTicks >= 1, nameof(MaxApplyStallTicks), "at least 1");
        Require(MaxApplyBacklog >= 1, nameof(MaxApplyBacklog), "at least 1");
        Require(StopTimeout > TimeSpan.Zero, nameof(StopTimeout), "greater than zero");

        static void Require(bool holds, string name, string bound)
        {
            if (!holds)
            {
                throw new ValidationException($"{name} must be {bound}.");
            }
        }
    }
}
