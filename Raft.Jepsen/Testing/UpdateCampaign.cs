using Raft.Testing.Cluster;
using Raft.Testing.Replicas;

namespace Raft.Testing;

/// <summary>Runs each seed as a rolling update between two state machines.</summary>
internal static class UpdateCampaign
{
    /// <exception cref="SimulationFailedException">A check failed.</exception>
    public static SimulationReport Run(SimulationPlan plan, MachineDefinition old, Func<Random, byte[]> oldCommand, int first, int count)
    {
        plan = plan with
        {
            Machine = plan.Machine with { UpdatedFrom = VersionOf(old, first) },
            Previous = (old with { UseSessions = plan.Machine.UseSessions }, oldCommand),
        };
        var report = new SimulationReport();
        foreach (int seed in Enumerable.Range(0, count).Select(offset => unchecked(first + offset)))
        {
            using var workspace = new Workspace();
            var cluster = new ClusterRun(plan, seed, workspace);
            report = cluster.Run() is { } defect ? throw Failure(defect, seed) : cluster.AddTo(report);
        }

        return report;
    }

    private static int VersionOf(MachineDefinition machine, int seed)
    {
        try
        {
            using var workspace = new Workspace();
            using Replica replica = Replica.Open(machine, new ReplicaContext(TimeProvider.System, workspace.NewDirectory()));
            return replica.Version;
        }
        catch (DefectException error)
        {
            throw Failure(error.Defect, seed);
        }
    }

    private static SimulationFailedException Failure(Defect defect, int seed)
    {
        const string advice =
            "\n  If each version passes Run, raise Version, declare new commands in GetRequiredVersion, "
            + "and keep the old behaviour and formats until UseVersion.";
        return new(defect with { Message = defect.Message + advice }, seed, $"set FirstSeed to {seed}");
    }
}
