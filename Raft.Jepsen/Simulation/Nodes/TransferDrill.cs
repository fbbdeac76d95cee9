using Raft.Core.Consensus;
using Raft.Core.Membership;
using Raft.Core.Node;

namespace Raft.Jepsen.Simulation.Nodes;

/// <summary>A transfer succeeds within a few ticks if it can. Otherwise it ends after an election timeout, under the same leader.</summary>
internal sealed class TransferDrill(NodeWorld world, NodeCluster cluster, NodeFaults faults) : Drill(world, cluster, "N16 transfers")
{
    /// <summary>Less than the shortest election timeout.</summary>
    private const long Limit = 4 * Tick;

    /// <summary>Asks for any target, without a fault.</summary>
    public void RunCalm()
    {
        NodeHost? target = World.OneIn(4) ? null : World.Pick(Cluster.Hosts);
        World.Log($"drill: a transfer to node {target?.Id}");
        if (target is null ? Successors.Length > 0 : Successors.Contains(target))
        {
            RequireTransfer(target);
            return;
        }

        Task call = Transfer(target);
        Require(World.Run(Tick, () => IsRefused(call)) && Leads(Leader, Term), "a transfer to a node that cannot lead is not refused");
    }

    public void RunDisturbed()
    {
        if (Successors.Where(IsSpare).ToArray() is not { Length: > 0 } spare)
        {
            return;
        }

        NodeHost target = World.Pick(spare);
        switch (World.Random.Below(4))
        {
            case 0 when Successors.Length > 1:
                PassOver(target);
                break;
            case 1:
                World.Log($"drill: a transfer to node {target.Id}, which gets no entries");
                Cluster.Network.DropLargeMessages(target.Id, Leader.ElectionTimeout + (4 * Tick));
                RequireWrite($"without node {target.Id}");
                RequireAbandoned(target);
                break;
            case 2 when IsSpare(Leader):
                DelayRequest(target);
                break;
            default:
                World.Log($"drill: a transfer to node {target.Id}, whose request to campaign is lost");
                Cluster.Network.Cut(Leader.Id, target.Id, Tick + (Tick / 2));
                RequireAbandoned(target);
                break;
        }
    }

    private static bool IsRefused(Task call) => call.Exception?.InnerException is LeadershipTransferException;

    private Task Transfer(NodeHost? target) => Leader.Process!.Node.TransferLeadershipAsync(target?.Id ?? NodeId.None).AsTask();

    private void RequireTransfer(NodeHost? target)
    {
        Task call = Transfer(target);
        RequireSuccessor(Limit, $"a transfer to node {target?.Id}");
        World.Run(Tick, () => call.IsCompleted);
        Require(call.IsCompletedSuccessfully && Leads(target ?? Cluster.Leader, Term + 1), "the target does not lead the next term");
    }

    private void PassOver(NodeHost absent)
    {
        World.Log($"drill: a transfer without node {absent.Id}");
        faults.Crash(absent, Leader.ElectionTimeout + NodeWorld.Second);
        World.Run(Leader.ElectionTimeout + (3 * Tick));
        Task call = Transfer(absent);
        Require(World.Run(Tick, () => IsRefused(call)), "a transfer to a node that does not answer is not refused");
        RequireTransfer(target: null);
    }

    /// <summary>The target campaigns after the leader has given up the transfer, and the leader does not hear of it.</summary>
    private void DelayRequest(NodeHost target)
    {
        World.Log($"drill: a transfer to node {target.Id}, whose request to campaign arrives late");
        long delay = Leader.ElectionTimeout + (3 * Tick);
        faults.Pause(target, delay);
        Task call = Transfer(target);
        World.Run(delay - 1);
        Require(IsRefused(call), "a transfer to a paused node does not end after an election timeout");
        Isolate(Leader.Id, Limit + Tick);
        if (World.Run(Limit, () => Cluster.Leader is { } next && next != Leader && next.Process!.Node.Status.IsReady))
        {
            Task read = Leader.Process!.Node.ReadBarrierAsync(ReadConsistency.Linearizable).AsTask();
            Require(!World.Run(Tick / 2, () => read.IsCompletedSuccessfully), "the former leader serves a read beside the new one");
        }
    }

    private void RequireAbandoned(NodeHost target)
    {
        long began = World.Now;
        Task call = Transfer(target);
        Task write = Write();
        World.Run(Leader.ElectionTimeout + Tick + (Tick / 2), () => call.IsCompleted);

        // If the leader did not know yet that the target was up to date, its request has left after the cut.
        if (call.IsCompletedSuccessfully)
        {
            RequireSuccessor(Limit, "a transfer");
            return;
        }

        Require(IsRefused(call) && Leads(Leader, Term), "a transfer that cannot succeed does not end after an election timeout");
        Require(World.Now - began > Leader.ElectionTimeout - Tick - (Tick / 2), "a transfer is abandoned early");
        Require(
            write.Exception?.InnerException is ProposalDroppedException { Reason: ProposalStatus.LeadershipTransfer },
            "the leader accepts a write during a transfer"
        );
        RequireWrite("after an abandoned transfer");
        World.Run(NodeWorld.Second);
        RequireTransfer(target);
    }
}
