using Google.Protobuf;
using NexaLoak.Orchestrator.Features.Edge;
using NexaLoak.Orchestrator.Features.Vpn.Connections;
using NexaLoak.Orchestrator.Features.Vpn.Running;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Health;
using NexaLoak.Orchestrator.Fleet.Vpn.Rollouts;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Tests.Orchestrator.State;
using NexaLoak.Tests.Orchestrator.Vpn.Rollouts;

namespace NexaLoak.Tests.Simulation.Engines;

/// <summary>One seed: rounds of overlapping events, after each of which the server must recover.</summary>
internal sealed class EngineScenario : IAsyncDisposable
{
    private const int Rounds = 6;

    // Two engine versions may be waiting for their trials.
    private static readonly TimeSpan RecoveryLimit = 3 * VpnRollout.EngineTrial;
    private static readonly TimeSpan StableTime = TimeSpan.FromSeconds(90);

    private readonly Timeline _timeline = new();
    private readonly FakeLog _log = RolloutLog.Create(servers: 2);
    private readonly Random _random;

    // A source of its own, so that a seed keeps its events of the engine when the other programs get new faults.
    private readonly Random _companionRandom;
    private readonly Machine _machine;
    private SimulatedNode _node;
    private EngineInvariants _invariants;
    private int _serial;

    private EngineScenario(int seed)
    {
        (_random, _companionRandom) = (new Random(seed), new Random(int.MaxValue - seed));
        _machine = new Machine(_timeline, Seconds(0.3, 2, 6, 20));
        _machine.Install(build: 0);
        _timeline.Note($"* the engine needs {_machine.StartupTime.TotalSeconds} s to start");
        (_node, _invariants) = StartNode();
    }

    private FleetData Fleet => _log.State.View.Fleet;

    public static async Task<Timeline> RunAsync(int seed)
    {
        await using var scenario = new EngineScenario(seed);
        await scenario.RunRoundsAsync();
        return scenario._timeline;
    }

    public async ValueTask DisposeAsync()
    {
        await _node.DisposeAsync();
        _machine.Dispose();
    }

    private async Task RunRoundsAsync()
    {
        await DoAsync(EngineEvent.AddUsers);
        await DoAsync(EngineEvent.SetConfig);
        await RecoverAsync();
        for (int round = 0; round < Rounds && _timeline.Violation is null; round++)
        {
            foreach (EngineEvent next in _random.GetItems(Enum.GetValues<EngineEvent>(), _random.Next(2, 6)))
            {
                await DoAsync(next);
                _node.Faults.ElementAtOrDefault(_companionRandom.Next(2 * _node.Faults.Length))?.Inject(_companionRandom);
                await WaitAsync(Seconds(1, 5, 30, 90) * _random.NextDouble());
            }

            await RecoverAsync();
        }
    }

    private async Task DoAsync(EngineEvent next)
    {
        _timeline.Note($"* {next}");
        switch (next)
        {
            case EngineEvent.Crash:
                _invariants.OnCrash();
                _machine.Process?.Exit.TrySetResult("It has crashed.");
                break;
            case EngineEvent.CrashRepeatedly:
                for (int crash = 0; crash < 3; crash++)
                {
                    await WaitAsync(TimeSpan.FromSeconds(15));
                    await DoAsync(EngineEvent.Crash);
                }

                break;
            case EngineEvent.Hang:
                _machine.Process?.IsHung = true;
                break;
            case EngineEvent.LackCpu:
                _machine.LacksCpu = true;
                break;
            case EngineEvent.FillDisk:
                _machine.IsDiskFull = true;
                break;
            case EngineEvent.RestartNode:
                await _node.DisposeAsync();
                (_node, _invariants) = StartNode();
                break;
            case EngineEvent.AddUsers:
                IEnumerable<UserRecord> users = Enumerable
                    .Range(0, Choose(1, 1, 70))
                    .Select(_ => new UserRecord { Name = $"u{++_serial}", Id = $"00000000-0000-4000-8000-{_serial:D12}" });
                Send(
                    new Command
                    {
                        SaveUsers = new SaveUsers { AreNew = true, Users = { users } },
                    }
                );
                break;
            case EngineEvent.RemoveUser when Fleet.Users.Users.Count > 1:
                Send(new Command { RemoveUsers = new RemoveUsers { Names = { Choose([.. Fleet.Users.Users.Keys]) } } });
                break;
            case EngineEvent.SetConfig or EngineEvent.SetBadConfig:
                SetConfig(next is EngineEvent.SetConfig ? "works" : Choose(EngineProcess.ExitsMarker, EngineProcess.FailsMarker));
                break;
            case EngineEvent.InstallEngine or EngineEvent.InstallBadEngine:
                _machine.Install((2 * ++_serial) + (next is EngineEvent.InstallBadEngine ? 1 : 0));
                break;
            case EngineEvent.RestartEngine or EngineEvent.StopEngine:
                _machine.RequestedRestarts += next is EngineEvent.RestartEngine ? 1 : 0;
                _invariants.OnSteered();
                Send(
                    new Command
                    {
                        SteerService = new SteerService { Name = "n1", IsStopped = next is EngineEvent.StopEngine },
                    }
                );
                break;
        }
    }

    private async Task RecoverAsync()
    {
        _timeline.Note("* all faults end");
        (_machine.LacksCpu, _machine.IsDiskFull) = (false, false);
        if (Fleet.Services.GetValueOrDefault("n1") is { IsStopped: true })
        {
            await DoAsync(EngineEvent.RestartEngine);
        }

        (TimeSpan deadline, TimeSpan goodSince) = (_timeline.Now + RecoveryLimit, _timeline.Now);
        while (_timeline.Violation is null && _timeline.Now - goodSince < StableTime)
        {
            await WaitAsync(TimeSpan.FromSeconds(5));
            if (FindDifference() is { } difference)
            {
                goodSince = _timeline.Now;
                _timeline.Require(_timeline.Now < deadline, $"The server does not recover: {difference}");
            }

            // A server that was broken anyway accepts any change, which the operator then has to correct.
            if (
                !Fleet.VpnRollout.IsActive
                && !VpnRevisions.HasQueued(Fleet)
                && !TagOf(Fleet.Vpn.Text).Contains("works", StringComparison.Ordinal)
            )
            {
                await DoAsync(EngineEvent.SetConfig);
            }
        }

        _machine.RequestedRestarts = 0;
    }

    private string? FindDifference() =>
        Fleet.VpnRollout.IsActive ? "its rollout does not end"
        : _machine.Process is not { Serves: true } process ? "the engine does not serve"
        : TagOf(process.Config) != TagOf(Fleet.Vpn.Text) ? "the engine has another config"
        : process.Engine.Name != Fleet.EngineOn("n1") ? "the engine has another version"
        : !process.Users.SetEquals(Fleet.Users.Served(_node.Get<FleetProposer>().NowUnixMs).Keys) ? "the engine has other users"
        : !Fleet.RestartDrains.IsEmpty ? "it stays drained"
        : Array.Find([_machine.Site, _machine.Proxy, _machine.Relay], one => one.ServedFor < TimeSpan.Zero) is { } down
            ? $"{down.Name} does not answer"
        : !EdgeTable.Empty.Follow(Fleet).Places.Values.ToHashSet().SetEquals(_machine.Proxy.Table.Ready) ? "HAProxy has other servers"
        : null;

    private async Task WaitAsync(TimeSpan duration)
    {
        for (TimeSpan end = _timeline.Now + duration; _timeline.Now < end; )
        {
            if (_machine.Process is { IsAlive: true, IsStarting: false, CannotListen: true } failing)
            {
                failing.Exit.SetResult("It cannot listen.");
            }

            if (_node.Get<EngineLoad>().IsOverloaded is var isOverloaded && isOverloaded != Overload.IsReported(Fleet, "n1"))
            {
                Send(new Command { ReportOverload = new() { IsOverloaded = isOverloaded } });
            }

            _node.Get<EngineEndpoints>().CountCpuTime();
            await _timeline.StepAsync();
            _invariants.Check(Fleet);
            Array.ForEach(_node.Faults, faults => faults.Step());
        }
    }

    private void SetConfig(string marker)
    {
        string text = $$"""
            {
              "inbounds": [{
                "tag": "users", "port": 443, "protocol": "vless",
                "settings": { "clients": [{ "id": "${user}" }], "fallbacks": [{ "dest": "${site}" }] }
              }],
              "outbounds": [{ "tag": "~{{marker}}-{{++_serial}}~", "protocol": "freedom" }]
            }
            """;
        Send(
            new Command
            {
                SetVpnConfiguration = new SetVpnConfiguration { Document = text, Replaces = Fleet.LatestDocument.Version },
            }
        );
    }

    private static string TagOf(string config) => config.Split('~').ElementAtOrDefault(1) ?? "";

    private (SimulatedNode, EngineInvariants) StartNode()
    {
        var node = new SimulatedNode(_timeline, _machine, _log);
        return (node, new EngineInvariants(_timeline, _machine, node.Get<EngineSupervisor>()));
    }

    private void Send(Command command)
    {
        (command.Proposer, command.Term, command.TimeUnixMs) = (1, 1, _node.Get<FleetProposer>().NowUnixMs);
        CommandReply reply = CommandReply.Parser.ParseFrom(_log.Append(1, command.ToByteArray()).Reply.Span);
        _timeline.Require(reply.Accepted, $"{command.KindCase} is refused: {reply.Reason}");
    }

    private T Choose<T>(params T[] choices) => choices[_random.Next(choices.Length)];

    private TimeSpan Seconds(params double[] choices) => TimeSpan.FromSeconds(Choose(choices));
}
