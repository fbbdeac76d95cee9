using Raft.Core.Consensus;
using Raft.Core.Membership;
using Raft.Core.Node;

namespace Raft.Jepsen.Simulation.Nodes;

/// <summary>Compares what nodes say of themselves with what they hold.</summary>
internal sealed class StatusChecks(NodeWorld world, NodeCluster cluster, GroupOperator groups)
{
    /// <summary>A replica that reports itself healthy for this long has applied what was acknowledged before.</summary>
    private const long HealthyPatience = 15 * NodeWorld.Second;

    /// <summary>What may wait in a node that is not paused, apart from a burst.</summary>
    private const int MaxQueuedItems = 400;

    /// <summary>For every few ticks.</summary>
    public void Look()
    {
        foreach (NodeHost host in cluster.Hosts)
        {
            if (host.Process is { } process)
            {
                LookAt(host, process);
            }
        }
    }

    /// <summary>The hosts that store commands run the same groups, keep no others on disk, and have applied everything.</summary>
    public bool HaveConverged()
    {
        NodeHost[] hosts = [.. cluster.Hosts.Where(static host => !host.IsWitness)];
        IReadOnlyList<LedgerReplica> first = hosts[0].Process!.Replicas;
        return groups.Required.All(group => first.Any(replica => replica.Ledger == group.Ledger))
            && hosts.All(host =>
                host.GroupDisks.Count <= first.Count && host.Process!.Replicas.Select(Summary).SequenceEqual(first.Select(Summary))
            )
            && first.All(static replica => replica.Count == replica.Ledger.Length);

        static (CommandLedger, LedgerState, long) Summary(LedgerReplica replica) =>
            (replica.Ledger, replica.Machine.State, replica.Machine.LogTime);
    }

    private static void RequireSound(RaftStatus status)
    {
        if (status.Failure is { } failure)
        {
            throw PropertyViolationException.Of(failure);
        }
    }

    private void RequireNoFalseAlarm(RaftStatus status)
    {
        NodeId? damaged = cluster.Damaged?.Id;
        bool blamesAnother = (status.IsStateDiverged && status.Id != damaged) || status.DivergedMembers.Any(member => member != damaged);
        if (blamesAnother || (status.IsStateDisputed && damaged is null))
        {
            world.Violate("N18 divergence", $"node {status.Id} reports that an intact replica differs: {cluster}");
        }
    }

    private void LookAt(NodeHost host, RunningNode process)
    {
        RaftStatus status = process.Node.Status;
        RequireSound(status);
        bool isHealthy = !process.Clock.IsPaused && process.Health.State == RaftHealthState.Healthy;
        process.HealthySince = isHealthy ? process.HealthySince ?? world.Now : null;
        if (isHealthy && host.IsForeign)
        {
            world.Violate("N9 true health", $"node {host.Id} is healthy with another history: {cluster}");
        }

        if (process.Node.QueuedItems > MaxQueuedItems && !cluster.Network.IsBurstExpected && process.Clock.RunningTime == world.Now)
        {
            world.Violate("N7 bounded memory", $"{process.Node.QueuedItems} items wait in node {host.Id}");
        }

        if (!host.IsWitness)
        {
            LookAtReplicas(process);
        }
        else if (status.Role != Role.Follower)
        {
            world.Violate("N13 witnesses", $"witness {host.Id} is a {status.Role}");
        }
    }

    private void LookAtReplicas(RunningNode process)
    {
        long longAgo = world.Now - HealthyPatience;
        IReadOnlyList<LedgerReplica> replicas = process.Replicas;
        foreach (LedgerReplica replica in replicas)
        {
            RaftStatus status = replica.Node.Status;
            RequireSound(status);
            RequireNoFalseAlarm(status);
            bool isHealthy = !process.Clock.IsPaused && RaftHealth.Evaluate(status).State == RaftHealthState.Healthy;
            replica.Machine.HealthySince = isHealthy ? replica.Machine.HealthySince ?? world.Now : null;
            if (replica.Machine.HealthySince < longAgo && replica.Count < replica.Ledger.AcknowledgedBy(longAgo))
            {
                world.Violate("N9 true health", $"node {status.Id} is healthy without the acknowledged commands: {cluster}");
            }
        }

        if (process.IsReady && !groups.Required.All(group => group.Since >= process.StartedAt || HasCaughtUp(group.Ledger)))
        {
            world.Violate("N14 true readiness", $"node {process.Node.Id} is ready before it has caught up and is readmitted: {cluster}");
        }

        bool HasCaughtUp(CommandLedger ledger) =>
            replicas.FirstOrDefault(replica => replica.Ledger == ledger) is { Node.Status.IsRejoining: false } replica
            && replica.Count >= ledger.AcknowledgedBy(process.StartedAt);
    }
}
