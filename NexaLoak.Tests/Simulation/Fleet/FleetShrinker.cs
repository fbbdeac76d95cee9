namespace NexaLoak.Tests.Simulation.Fleet;

/// <summary>Reduces a failing scenario to one in which every fault is needed to break the same invariant.</summary>
internal static class FleetShrinker
{
    public static FleetResult Shrink(FleetResult failed, Func<FleetScenario, FleetResult> run)
    {
        Violation violation = failed.Violation ?? throw new ArgumentException("The run has passed.", nameof(failed));
        FleetResult best = failed;
        Try(best.Scenario with { Faults = [.. best.Scenario.Faults.Where(fault => fault.At <= violation.At)] });
        FleetResult before;
        do
        {
            before = best;
            for (int size = (best.Scenario.Faults.Count + 1) / 2; size > 0; size /= 2)
            {
                RemoveChunks(size);
            }

            if (best.Scenario.Servers > 1)
            {
                Try(best.Scenario with { Servers = (best.Scenario.Servers + 1) / 2 });
            }
        } while (!ReferenceEquals(before, best));

        return best;

        void RemoveChunks(int size)
        {
            for (int start = 0; start < best.Scenario.Faults.Count; )
            {
                IReadOnlyList<Fault> faults = best.Scenario.Faults;
                start += Try(best.Scenario with { Faults = [.. faults.Take(start), .. faults.Skip(start + size)] }) ? 0 : size;
            }
        }

        bool Try(FleetScenario smaller)
        {
            FleetResult result = run(smaller);
            best = result.Violation?.Invariant == violation.Invariant ? result : best;
            return ReferenceEquals(best, result);
        }
    }
}
