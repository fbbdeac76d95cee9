using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Tests.Simulation.Fleet;

/// <summary>A bad package stops at most one server, that server rolls back, and every upgrade ends.</summary>
internal sealed class UpgradeCheck(World world)
{
    private static readonly TimeSpan RollbackLimit = TimeSpan.FromMinutes(10);
    private static readonly TimeSpan TurnLimit = TimeSpan.FromMinutes(45);

    public IEnumerable<Lapse> Find()
    {
        List<Server> stopped = world.Servers.FindAll(server =>
            server is { Installer: { Defect: not PackageDefect.None, HasServedBefore: true }, IsGone: false }
            && !server.Faults.Has(FaultKind.Crash)
        );
        if (stopped.Count > 1)
        {
            world.Fail(
                Invariant.OnePackageStopsOneServer,
                $"A package has stopped {string.Join(", ", stopped.Select(server => server.Name))}."
            );
        }

        foreach (Server server in stopped)
        {
            yield return new(Invariant.UpgradeEnds, server.Name, RollbackLimit, $"{server.Name} keeps a package that has stopped it.");
        }

        if (world.Log.Leader is not null && world.Fleet.Rollout is { State: RolloutState.Running } rollout)
        {
            yield return new(Invariant.UpgradeEnds, $"turn of {rollout.Current}", TurnLimit, $"The upgrade waits at '{rollout.Current}'.");
        }
    }
}
