using NexaLoak.Orchestrator.Features.Health;
using NexaLoak.Orchestrator.Features.Health.Checks;
using NexaLoak.Orchestrator.Features.Vpn.Rollouts;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Health;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Fleet.Membership.Versions;
using NexaLoak.Orchestrator.Fleet.Vpn;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Tests.Simulation.Fleet;

/// <summary>What each server measures and reports. The measurements are modelled, and the production code decides what is news.</summary>
internal sealed class ServerAgents(World world)
{
    private const int KilobitsPerServer = 1_000_000;
    private const long LoadIntervalMs = 240_000;

    private static readonly HealthOptions Options = new();

    private readonly Dictionary<(string Name, string Address, bool IsUp), ProbedService> _probes = [];
    private long _changes = -1;

    public void Report()
    {
        bool hasChanged = _changes != world.Changes;
        _changes = world.Changes;

        foreach (
            Server server in world.Servers.Where(server =>
                server is { IsConnected: true, Member: not null }
                && CommandKinds.IsEstablished(world.Fleet)
                && (hasChanged || world.Scenario.Autoscales)
            )
        )
        {
            foreach (Command? report in hasChanged ? [.. News(server, world.Fleet), Load(server)] : (Command?[])[Load(server)])
            {
                if (report is not null)
                {
                    server.Process!.Proposer.TryForward(report);
                }
            }
        }
    }

    private static Command? Checks(Server server, FleetData fleet)
    {
        if (fleet.Vpn.Version == 0)
        {
            return null;
        }

        var round = new CheckRound(
            server.IsEntry
                ? [new CheckResult("", "edge proxy", server.Works ? CheckStage.None : CheckStage.Egress)]
                :
                [
                    new CheckResult("", CheckResult.Engine, server.Faults.Has(FaultKind.EngineHang) ? CheckStage.Engine : CheckStage.None),
                    new CheckResult("", CheckResult.Users),
                    new CheckResult("main", "http://target.invalid/", server.Works ? CheckStage.None : CheckStage.Egress),
                ]
        );
        return CheckReporter.ReportOf(round, fleet.ChecksOf(server.Name)) is { } report ? new Command { ReportChecks = report } : null;
    }

    /// <summary>As in <see cref="VpnStepRunner"/>, a change fails only on a server that passed its checks before.</summary>
    private static Command? RolloutStep(Server server, FleetData fleet)
    {
        ReportVpnStep? report = fleet.VpnRollout.Steps.GetValueOrDefault(server.Name) switch
        {
            { Phase: VpnStepPhase.Selected } => new() { Phase = VpnStepPhase.Testing, IsBroken = !server.Works },
            { Phase: VpnStepPhase.Testing, IsRepair: false } when !server.Works => new()
            {
                Phase = VpnStepPhase.Failed,
                Cause = "A check failed.",
            },
            { Phase: VpnStepPhase.Testing } => new() { Phase = VpnStepPhase.Passed, IsBroken = !server.Works },
            _ => null,
        };
        report?.Number = fleet.VpnRollout.Number;
        return report is null ? null : new Command { ReportVpnStep = report };
    }

    private Command?[] News(Server server, FleetData fleet)
    {
        AppliedState applied = AppliedState.WantedOn(server.Replica.View.Fleet, server.Name);
        return
        [
            ServiceNews.Of(fleet, server.Name, world.Log.Term, Watchers.TargetsOf(fleet, server.Name).Select(Probe)),
            Checks(server, fleet),
            server.IsEntry ? null : Engines(server, fleet.Engine),
            !server.IsEntry && fleet.ChecksOf(server.Name).Applied != applied ? new Command { ReportApplied = applied.ToReport() } : null,
            server.HasAsExitNode(FaultKind.UpdatesStall) ? null : RolloutStep(server, fleet),
        ];
    }

    private Command? Engines(Server server, FleetEngine engine)
    {
        if (engine.Offers.GetValueOrDefault(server.Name) != world.InstalledEngine)
        {
            return new Command { OfferEngine = new OfferEngine { Name = world.InstalledEngine } };
        }

        string[] stock = [.. server.Replica.View.Fleet.Engine.Builds.Select(build => build.Name)];
        return stock.Except(engine.StockOf(server.Name).Names).Any()
            ? new Command { ReportEngines = new ReportEngines { Names = { stock } } }
            : null;
    }

    private ProbedService Probe(FleetNode target)
    {
        bool isUp = world.AnswersProbes(target.Address);
        if (!_probes.TryGetValue((target.Name, target.Address, isUp), out ProbedService? probed))
        {
            _probes[(target.Name, target.Address, isUp)] = probed = new ProbedService(target, VpnDocument.None, Options);
            for (int probe = 0; probe < Options.ProbesUntilDown; probe++)
            {
                probed.Add(isUp ? ProbeResult.Success : ProbeResult.Failure, isKnownToAnswer: true, world.UnixMs);
            }
        }

        return probed;
    }

    /// <summary>The users' demand is spread evenly. It is low enough to scale down to the minimum, except during a surge.</summary>
    private Command? Load(Server server)
    {
        if (
            !world.Scenario.Autoscales
            || world.UnixMs - world.Fleet.Machines.Loads.GetValueOrDefault(server.Name)?.SeenUnixMs < LoadIntervalMs
        )
        {
            return null;
        }

        double demand = (world.Faults.Has(FaultKind.Surge) ? 0.8 : 0.25) * world.Scenario.Servers * KilobitsPerServer;
        return new Command { ReportLoad = new ReportLoad { KilobitsPerSecond = (ulong)(demand / Math.Max(1, world.Records.Count)) } };
    }
}
