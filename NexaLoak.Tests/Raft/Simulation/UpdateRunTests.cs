using NUnit.Framework;
using Raft.Jepsen.Simulation.Nodes;
using Raft.Jepsen.Simulation.Nodes.Updates;

namespace NexaLoak.Tests.Simulation;

/// <summary>Each kind of update of a typed state machine, with each way to roll it out.</summary>
[Parallelizable(ParallelScope.All)]
internal sealed class UpdateRunTests
{
    [Test]
    public void Only_faulty_updates_are_refused([Values] BankCode code, [Values] Rollout rollout) =>
        RunSeeds(first: (6 * (int)code) + (int)rollout, world => UpdateRun.Run(world, code, rollout, NodeMutant.None));

    [Test]
    public void A_restarted_copy_decides_no_dispute() => RunSeeds(first: 0, world => CopyRun.Run(world, NodeMutant.None));

    private static void RunSeeds(int first, Action<NodeWorld> run)
    {
        // Continuations run within the event that ends their wait only where there is no synchronization context.
        SynchronizationContext? context = SynchronizationContext.Current;
        SynchronizationContext.SetSynchronizationContext(null);
        try
        {
            foreach (int seed in Enumerable.Range(first, SeedCount.Of(2)))
            {
                List<string> log = [];
                Assert.That(() => run(new NodeWorld((ulong)seed, log.Add)), Throws.Nothing, () => $"seed {seed}\n{string.Join('\n', log)}");
            }
        }
        finally
        {
            SynchronizationContext.SetSynchronizationContext(context);
        }
    }
}
