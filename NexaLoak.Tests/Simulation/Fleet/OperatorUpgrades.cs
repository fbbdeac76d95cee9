using NexaLoak.Orchestrator.Features.Upgrades;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Tests.Simulation.Fleet;

/// <summary>The operator's upgrades of the program and the engine.</summary>
internal sealed class OperatorUpgrades(World world, OperatorApi api)
{
    private int _serial;

    public void Upgrade(PackageDefect defect, Server? victim)
    {
        var package = new Package($"1.0.{++_serial}", defect, victim);
        world.Packages[package.Hash] = package;
        world.Note($"{package.Version} has the defect {defect} on {victim?.Name ?? "all servers"}");
        api.Call(UpgradeOperations.Start, new() { ["version"] = package.Version, ["architecture"] = "amd64" }, upload: package.Content);
    }

    /// <summary>Either the fleet distributes the version, or the servers' own package managers install it.</summary>
    public void UpgradeEngine(bool isBroken, bool isDistributed)
    {
        string name = EngineModel.VersionOf(++_serial, isBroken);
        if (!isDistributed)
        {
            world.InstalledEngine = name;
            return;
        }

        var build = new EngineBuildRecord
        {
            Name = name,
            Architecture = "amd64",
            Hash = $"{_serial:x64}",
            Size = 1,
        };
        world.Log.ReadyLeader!.Request(
            new Command
            {
                RequestEngine = new RequestEngine { Name = name, Builds = { build } },
            }
        );
    }

    /// <summary>Finishes an upgrade that has ended, and repairs the servers on which the fleet could not test the package.</summary>
    public void Finish()
    {
        if (world.Fleet.Rollout is { State: not RolloutState.Running })
        {
            world.Disturb("the operator finishes the upgrade");
            api.Call(UpgradeOperations.Finish, []);
        }

        foreach (
            Server server in world.Servers.Where(server =>
                server is { IsGone: false, Installer: { Defect: not PackageDefect.None, HasServedBefore: false } }
            )
        )
        {
            world.After(TimeSpan.FromMinutes(1), () =>
            {
                world.Disturb($"the operator repairs {server.Name}");
                server.Installer.Repair();
            });
        }
    }
}
