using Raft.Core.StateMachine;
using Raft.Jepsen.Simulation;
using Raft.Testing.Checks;
using Raft.Testing.Cluster;
using Raft.Testing.Processes;
using Raft.Testing.Replicas;

namespace Raft.Testing;

/// <summary>Runs each seed on a cluster, and then applies the seed's committed commands again under controlled conditions.</summary>
internal sealed class Campaign(SimulationPlan plan)
{
    /// <summary>A child process checks this many seeds, because its start costs more than a seed.</summary>
    private const int SeedsPerProcess = 20;

    private const int RandomSnapshots = 2;
    private const int RepeatedSnapshots = 8;

    private readonly List<string> _warnings = [];
    private SimulationReport _report = new();

    /// <exception cref="SimulationFailedException">A check failed.</exception>
    public static SimulationReport Run(SimulationPlan plan, int first, int count)
    {
        var campaign = new Campaign(plan);
        foreach (int[] offsets in Enumerable.Range(0, count).Chunk(SeedsPerProcess))
        {
            campaign.CheckInChildProcesses([.. offsets.Select(offset => campaign.RunSeed(unchecked(first + offset)))]);
        }

        return campaign._report with
        {
            Warnings = campaign._warnings,
        };
    }

    private SeedLog RunSeed(int seed)
    {
        using var workspace = new Workspace();
        var cluster = new ClusterRun(plan, seed, workspace);
        Defect? defect = cluster.Run();
        var log = new SeedLog(seed, cluster.Ledger.Commands);
        if (defect is null or { Kind: SimulationFailureKind.DivergedReplicas or SimulationFailureKind.IncorrectResume })
        {
            defect = Examine(log, cluster.Ledger, workspace, hasDiverged: defect is not null) ?? defect;
        }

        if (defect is not null)
        {
            throw new SimulationFailedException(FindClockRead(log, defect) ?? defect, seed);
        }

        _report = cluster.AddTo(_report);
        return log;
    }

    private Defect? Examine(SeedLog log, ReplicaLedger ledger, Workspace workspace, bool hasDiverged)
    {
        var random = new RandomStream(Hash.Mix(unchecked((ulong)log.Seed)));
        IEnumerable<int> drawn = Enumerable.Range(0, RandomSnapshots).Select(_ => random.Below(log.Commands.Count + 1));
        int[] positions = [.. (hasDiverged ? ledger.Restores.TakeLast(RepeatedSnapshots) : []).Union(drawn)];
        var subject = new Subject(plan.Machine, log.Commands, workspace);
        try
        {
            var determinism = new DeterminismCheck(subject);
            BatchCheck? batches = hasDiverged && ledger.Instance is IAsyncStateMachine ? new(subject, random) : null;
            return batches?.FindWrongRetry()
                ?? determinism.Run(isSuspect: hasDiverged)
                ?? batches?.FindDependenceOnBatches()
                ?? new SnapshotCheck(subject, determinism.Baseline).Run(positions)
                ?? (
                    ledger.Instance is IDurableStateMachine
                        ? new ReopenCheck(subject, determinism.Baseline).Run(positions, hasDiverged)
                        : null
                )
                ?? (plan.Model is null || hasDiverged ? null : ModelCheck.Run(subject, plan.Model, determinism.Baseline));
        }
        catch (DefectException error)
        {
            return error.Defect;
        }
    }

    /// <summary>A coarse clock that ticks between two instances fails an arbitrary check. A child process controls the clock.</summary>
    private Defect? FindClockRead(SeedLog log, Defect defect) =>
        plan.UseChildProcesses
        && defect.Kind
            is not (SimulationFailureKind.UnhandledException or SimulationFailureKind.ModifiedCommand or SimulationFailureKind.BrokenRule)
        && log.Commands.Count > 0
            ? new ProcessCheck(plan.Machine, [log], Warn).FindClockRead()
            : null;

    private void CheckInChildProcesses(SeedLog[] logs)
    {
        if (plan.UseChildProcesses && new ProcessCheck(plan.Machine, logs, Warn).Run() is var (seed, defect))
        {
            throw new SimulationFailedException(defect, seed);
        }
    }

    private void Warn(string reason)
    {
        string warning = $"String hash order and the system clock were not checked in child processes: {reason}";
        if (!_warnings.Contains(warning))
        {
            _warnings.Add(warning);
            Console.Error.WriteLine(warning);
        }
    }
}
