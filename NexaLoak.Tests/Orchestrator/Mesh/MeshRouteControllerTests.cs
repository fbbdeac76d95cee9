using Microsoft.Extensions.Logging.Abstractions;
using NexaLoak.Orchestrator.Features.Mesh;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Mesh;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Tests.Orchestrator.State;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Mesh;

/// <summary>When the leader looks for other ways, and has the fleet go by them.</summary>
[Parallelizable(ParallelScope.All)]
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
public sealed class MeshRouteControllerTests
{
    private static readonly (int, int, double)[] All = [(1, 2, 2), (2, 3, 2), (1, 3, 2)];
    private readonly FakeLog _log = MeshFleet.Of(3);
    private readonly ManualTimeProvider _time = new();

    [Test]
    public async Task A_dead_link_is_gone_around_until_it_is_back_also_by_the_next_leader()
    {
        _log.Connect((1, 2, 2), (2, 3, 2));
        await using (Lead(server: 1, term: 1))
        {
            await UntilAsync("1 3 by 2", "3 1 by 2");
        }

        _log.Connect(All);
        await using RunningWork next = Lead(server: 2, term: 2);
        await UntilAsync();
    }

    [Test]
    public async Task What_an_operator_says_of_a_link_counts_at_once_however_little_it_changes()
    {
        await using RunningWork work = Lead(server: 1, term: 1);
        await SettleAsync();
        Say(30_000);
        await UntilAsync("1 3 by 2", "3 1 by 2");
        Say(null);
        await UntilAsync();

        void Say(uint? latencyUs)
        {
            var latency = new SetMeshLatency { From = "n1", To = "n3" };
            if (latencyUs is { } given)
            {
                latency.LatencyUs = given;
            }

            _log.Send(new Command { SetMeshLatency = latency });
        }
    }

    [Test]
    public async Task Ways_that_were_set_by_hand_stay_as_long_as_the_static_mode()
    {
        await using RunningWork work = Lead(server: 1, term: 1);
        await SettleAsync();
        Set(new MeshSettings { IsStatic = true });
        _log.Send(new Command { SetNextHops = new SetNextHops { Detours = { new DetourRecord { From = 1, To = 2, Via = 3 }, new DetourRecord { From = 2, To = 1, Via = 3 } } } });
        await _time.AdvanceSlowlyAsync(TimeSpan.FromSeconds(30));
        Assert.That(Detours(), Is.EqualTo(["1 2 by 3", "2 1 by 3"]));
        Set(new MeshSettings());
        await UntilAsync();

        void Set(MeshSettings settings) => _log.Send(new Command { SetMesh = new SetMesh { IsOn = true, Settings = settings.ToRecord(), Secret = MeshFleet.Key(1) } });
    }

    // Until the leader has found that no detour is worth it.
    private async Task SettleAsync()
    {
        _log.Connect((1, 2, 2), (2, 3, 2));
        await UntilAsync("1 3 by 2", "3 1 by 2");
        _log.Connect(All);
        await UntilAsync();
    }

    private RunningWork Lead(int server, ulong term)
    {
        var raft = new FakeRaft(_log, (ulong)server);
        raft.Lead(term);
        return RunningWork.Start(new MeshRouteController(raft, _log.State, new FleetProposer(raft, _time), _time, NullLogger<MeshRouteController>.Instance));
    }

    private Task UntilAsync(params string[] detours) => _time.AdvanceUntilAsync(() => Detours().SequenceEqual(detours), $"the ways are [{string.Join(", ", detours)}]");

    private string[] Detours() => [.. _log.State.View.Fleet.Mesh.Ways.Detours.Select(detour => $"{detour.From} {detour.To} by {detour.Via}")];
}
