using NUnit.Framework;
using Raft.Jepsen.Simulation.Nodes;
using Raft.Jepsen.Simulation.Nodes.Losses;

namespace NexaLoak.Tests.Simulation;

/// <summary>The part of the node simulation that empties disks. Alone, it tries many more seeds in the same time.</summary>
internal sealed class LossRunTests
{
    [Test]
    public void No_emptied_cluster_goes_on_and_no_stale_node_stops_one()
    {
        SynchronizationContext.SetSynchronizationContext(null);
        List<string> failures = [];
        foreach (int seed in Enumerable.Range(0, SeedCount.Of(500)))
        {
            try
            {
                LossRun.Draw(new NodeWorld((ulong)seed, log: null));
            }
            catch (Raft.Jepsen.Simulation.PropertyViolationException error)
            {
                failures.Add($"seed {seed}: {error.Message}");
            }
        }

        Assert.That(failures, Is.Empty, () => string.Join('\n', failures));
    }
}
