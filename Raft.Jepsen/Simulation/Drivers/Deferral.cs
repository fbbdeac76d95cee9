using Raft.Core.Consensus;
using Raft.Core.Node;

namespace Raft.Jepsen.Simulation.Drivers;

/// <summary>Lets a busy leader defer entries, commit notices and read rounds, as a node's <see cref="MessageCoalescer"/> does.</summary>
internal sealed class Deferral(World world)
{
    public static void OnDelivered(RaftCore core, in Message message)
    {
        if (message.Type is MessageType.ForwardedProposal or MessageType.ReadIndexRequest)
        {
            core.AwaitedIndex = core.LastLogId.Index;
        }
    }

    /// <summary>Called before the core sends. A commit or a read starts an interval.</summary>
    public void Update(SimulatedNode node)
    {
        RaftCore core = node.Core!;
        (ulong Commit, ulong Read) seen = node.SeenProgress;
        node.SeenProgress = (core.CommitIndex, core.NewestRead);
        core.IsDeferring = node.IsDeferring;

        // Simulated clients seldom keep a leader as busy as the default requires.
        core.MinEntriesToDefer = 1;
        if (world.Plan.DeferralInterval == 0 || core.Role != Role.Leader || node.SeenProgress == seen)
        {
            return;
        }

        if (node.IsDeferring)
        {
            world.Count(core.NewestRead == seen.Read ? Occurrence.CommitWhileDeferring : Occurrence.ReadRoundWhileDeferring);
            return;
        }

        node.IsDeferring = true;
        world.Scheduler.In(world.Plan.DeferralInterval, new SimulationEvent(EventKind.DeferralEnd, node.Position, node.Incarnation, 0));
    }
}
