using Raft.Core.Consensus;
using Raft.Core.Membership;

namespace Raft.Jepsen.Simulation.Nodes;

/// <summary>The loss of a follower causes no election. The loss of the leader causes one, neither early nor late.</summary>
internal sealed class ElectionDrill(NodeWorld world, NodeCluster cluster, NodeFaults faults, MessageChecks messages)
    : Drill(world, cluster, "N11 elections")
{
    /// <summary>Two of the longest timeouts, and the steps for which low priorities wait: one vote may be split.</summary>
    private const long ElectionLimit = 5 * NodePlan.MaxElectionTimeout;

    /// <summary>Less than the shortest election timeout.</summary>
    private const long HandOverLimit = 4 * Tick;

    public void Run()
    {
        messages.Campaigns.Clear();
        bool isLeaderSpare = IsSpare(Leader) && Successors.Length > 0;
        switch (World.Random.Below(7))
        {
            case 0 when isLeaderSpare:
                CrashLeader();
                break;
            case 1 when isLeaderSpare:
                StopLeader();
                break;
            case 2 or 3 when isLeaderSpare:
                CutOffLeader();
                break;
            case 4 when Successors.Where(IsSpare).ToArray() is { Length: > 0 } spare:
                RequireRandomTimeouts(World.Pick(spare));
                break;
            case 5 when isLeaderSpare:
                LoseCandidate();
                break;
            default:
                DisturbFollower();
                break;
        }
    }

    /// <summary>When a node that hears nothing campaigns at the latest. Each priority above its own adds a fifth of its timeout.</summary>
    private static long LatestCampaign(NodeHost host) =>
        (2 * host.ElectionTimeout) + ((100 - host.Options.Raft.Priority) / 20 * (host.ElectionTimeout / 5)) + Tick;

    private void DisturbFollower()
    {
        if (Others.Where(IsSpare).ToArray() is not { Length: > 0 } spare)
        {
            return;
        }

        NodeHost follower = World.Pick(spare);
        long duration = World.Random.Between(Tick, 3 * NodeWorld.Second);
        World.Log($"drill: node {follower.Id} is disturbed");
        World.Pick<Action<SimulatedHost, long>>([faults.Crash, faults.Partition, faults.Pause, ReportLeaderGone])(follower, duration);
        if (World.OneIn(2))
        {
            RequireWrite($"without node {follower.Id}");
        }

        World.Run(duration + NodeWorld.Second);
        Require(
            Leads(Leader, Term) && messages.Campaigns.Keys.All(id => id == follower.Id),
            $"node {follower.Id} alone caused an election"
        );
    }

    /// <summary>Cuts a follower off until its waits differ by more than the phase of its ticks explains, and one is long.</summary>
    private void RequireRandomTimeouts(NodeHost follower)
    {
        World.Log($"drill: node {follower.Id} is cut off repeatedly");
        List<long> waits = [];
        do
        {
            Require(waits.Count < 100, $"the election timeouts of node {follower.Id} do not vary over their range");
            (long began, long duration) = (World.Now, LatestCampaign(follower));
            messages.Campaigns.Clear();
            faults.Partition(follower, duration);
            World.Run(duration + (3 * Tick));
            Require(messages.Campaigns.TryGetValue(follower.Id, out long campaign), $"node {follower.Id} does not campaign");
            Require(Leads(Leader, Term), $"node {follower.Id} alone caused an election");
            waits.Add(campaign - began);
        } while (waits.Max() - waits.Min() < 3 * Tick / 2 || waits.Max() < (3 * follower.ElectionTimeout / 2) - (Tick / 2));
    }

    private void ReportLeaderGone(SimulatedHost follower, long duration) => Cluster.Network.ReportGone(follower.Id, Leader.Id);

    private void CutOffLeader()
    {
        World.Log("drill: the leader is cut off");
        long began = World.Now;
        Isolate(Leader.Id, ElectionLimit);
        Require(
            World.Run(Successors.Min(LatestCampaign), () => Successors.Any(host => messages.Campaigns.ContainsKey(host.Id))),
            "no follower campaigns within its election timeout"
        );
        RequireSuccessor(began + ElectionLimit - World.Now, "the first campaign");

        // The last heartbeat may be a tick old, and the first tick may come at once.
        Require(
            Others.All(host =>
                messages.Campaigns.GetValueOrDefault(host.Id, long.MaxValue) - began > host.ElectionTimeout - (5 * Tick / 2)
            ),
            "a follower campaigns before its election timeout"
        );
        RequireWrite("after its election");
        World.Run(began + (2 * Leader.ElectionTimeout) + (2 * Tick) - World.Now);
        Require(Leader.Process!.Node.Status.Role != Role.Leader, "a leader without a majority does not step down");
        RequireUndisturbed(began + ElectionLimit);
    }

    /// <summary>A voter gives its candidate a whole election timeout, even if it never hears of it again.</summary>
    private void LoseCandidate()
    {
        World.Log("drill: the leader is cut off, and then the first candidate");
        long end = World.Now + ElectionLimit + NodePlan.MaxElectionTimeout;
        Isolate(Leader.Id, end - World.Now);
        messages.LastVote = null;
        Require(World.Run(ElectionLimit, () => messages.LastVote is not null), "no candidate gets a vote");
        (NodeId voter, NodeId candidate) = messages.LastVote!.Value;
        Isolate(candidate, end - World.Now);
        messages.Campaigns.Clear();
        World.Run(Cluster.Find(voter)!.ElectionTimeout - (3 * Tick / 2));
        Require(!messages.Campaigns.ContainsKey(voter), $"node {voter} campaigns within an election timeout of its vote");
        World.Run(end - World.Now);
    }

    private void CrashLeader()
    {
        World.Log("drill: the leader's process ends");
        Leader.Crash();

        // As on a real connection, the last messages arrive before the news of its end.
        World.Run(Tick);
        faults.ReportGone(Leader);
        RequireSuccessor(Others.Any(static host => host.Options.Raft.LeaseReads) ? ElectionLimit : HandOverLimit, "the leader's end");
        RequireWrite("after its election");
        Leader.Start();
        RequireUndisturbed(World.Now);
    }

    private void StopLeader()
    {
        World.Log("drill: the leader stops");
        Task stop = Leader.Process!.StopAsync();
        RequireSuccessor(HandOverLimit, "the leader began to stop");
        Require(World.Run(NodeWorld.Second, () => stop.IsCompletedSuccessfully), "the leader does not stop");
        Leader.Crash();
        World.Run(Tick);
        Leader.Start();
        RequireUndisturbed(World.Now);
    }

    private void RequireUndisturbed(long returnsAt)
    {
        NodeHost successor = Cluster.Leader!;
        ulong term = successor.Process!.Node.Status.Term;
        World.Run(returnsAt - World.Now + NodeWorld.Second);
        Require(Leads(successor, term), $"node {Leader.Id} returned and deposed the new leader");
    }
}
