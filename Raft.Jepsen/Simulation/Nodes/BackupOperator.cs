using Raft.Core.Groups;
using Raft.Core.Log;
using Raft.Core.Membership;
using Raft.Core.Node;
using Raft.Core.Node.Recovery;
using Raft.Core.Storage;

namespace Raft.Jepsen.Simulation.Nodes;

/// <summary>Requests snapshots and backups on any node at any time, and writes a backup to empty disks.</summary>
internal sealed class BackupOperator(NodeWorld world, NodeCluster cluster, NodeCalls calls, GroupOperator groups)
{
    private const int BackupHeaderBytes = 40;

    /// <summary>These calls wait for the disk and the state machine, however long they hang.</summary>
    private const long Limit = 90 * NodeWorld.Second;

    /// <summary>The first backup that succeeded since this was cleared.</summary>
    public Backup? Kept { get; set; }

    public void RequestSnapshot()
    {
        if (cluster.PickProcess() is { } process)
        {
            RequestSnapshot(process, world.Pick<IRaft>([process.Node, .. process.Replicas.Select(static replica => replica.Node)]));
        }
    }

    public void RequestSnapshot(RunningNode process, IRaft node)
    {
        if (node.Status.AppliedIndex > 0)
        {
            calls.Track("a snapshot", process, TakeSnapshotAsync(node), Limit);
        }
    }

    public void BackUp(RunningNode? process)
    {
        if (process is { Node.Status.AppliedIndex: > 0 })
        {
            calls.Track("a backup", process, BackUpAsync(process), Limit);
        }
    }

    public void Restore(NodeHost host, ClusterConfiguration members)
    {
        world.Log($"node {host.Id} is restored");
        host.Wipe();
        host.Disk.Prepare(storage => WriteAsync(Kept!.File, host, storage, members));
    }

    private static ulong IndexOf(byte[] file) => LedgerMachine.Decode(file.AsSpan(16));

    private async Task TakeSnapshotAsync(IRaft node)
    {
        try
        {
            ulong applied = node.Status.AppliedIndex;
            SnapshotMetadata snapshot = await node.TakeSnapshotAsync();
            world.Count(NodeOccurrence.SnapshotRequested);
            if (snapshot.Id.Index < applied)
            {
                world.Violate("N3 true outcomes", $"node {node.Id} had applied index {applied}, but returns a snapshot at {snapshot.Id}");
            }
        }
        catch (RaftStoppedException error)
        {
            world.Log($"no snapshot: {error.Message}");
        }
    }

    private async Task BackUpAsync(RunningNode process)
    {
        Dictionary<string, GroupId> names = groups.Kept;
        Dictionary<GroupId, int> commands = cluster.Ledgers.ToDictionary(
            static ledger => ledger.Group,
            static ledger => ledger.Acknowledged
        );
        try
        {
            using var file = new MemoryStream();
            await (process is GroupsProcess { Groups: var all } ? all.BackupAsync(file) : process.Node.BackupAsync(file));
            byte[] bytes = file.ToArray();
            if (!cluster.Plan.HasGroups)
            {
                LedgerState state = LedgerState.Decode(bytes.AsSpan()[^LedgerState.Bytes..]);
                state.RequireCoveredBy(IndexOf(bytes), world);
                commands[GroupId.Default] = state.Count;
            }

            world.Log($"node {process.Node.Id} has written a backup");
            Kept ??= process.HasEnded ? null : new Backup(bytes, new KeptState(names.Intersect(groups.Kept).ToDictionary(), commands));
        }
        catch (Exception error) when (error is RaftStoppedException || (error is NotLeaderException && cluster.Plan.HasGroups))
        {
            world.Log($"no backup: {error.Message}");
        }
    }

    private Task WriteAsync(byte[] file, NodeHost host, IRaftStorage storage, ClusterConfiguration members)
    {
        if (cluster.Plan.HasGroups)
        {
            return GroupRecovery.RestoreAsync(
                new MemoryStream(file),
                storage,
                new SimulatedGroupStorage(world, host, clock: null),
                members
            );
        }

        if (cluster.Mutant != NodeMutant.RestoreReusesIndexes)
        {
            return ClusterBackup.RestoreAsync(new MemoryStream(file), storage, members);
        }

        var next = new LogId(LedgerMachine.Decode(file.AsSpan(8)) + QuorumRecovery.TermGap, IndexOf(file) + 1);
        return StateSeed.WriteAsync(storage, next, members, content => content.Write(file.AsSpan(BackupHeaderBytes + 1)));
    }
}
