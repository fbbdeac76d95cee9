using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Compatibility.ApiV1;
using NexaLoak.Orchestrator.Features.Mesh;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Mesh;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Tests.Orchestrator.State;
using NUnit.Framework;
using Raft.Core.Log;

namespace NexaLoak.Tests.Orchestrator.Mesh;

/// <summary>What the fleet makes of an operator's words about its mesh.</summary>
[Parallelizable(ParallelScope.All)]
public sealed class MeshServiceTests
{
    [Test]
    public async Task A_server_that_lags_changes_only_what_was_typed()
    {
        var log = new FakeLog();
        log.AddHealthyNodes(2);
        log.Send(FleetBuilder.Agree());
        (MeshService service, FleetState copy) = Lagging(log);
        log.Switch(isOn: true);
        Set(log, new MeshSettings { PeerAliveTimeoutMs = 100_000, JitterToleranceUs = 0, DampingResistance = 500, IsStatic = true });
        Assert.That(copy.View.Fleet.Mesh.IsOn, Is.False, "it knows nothing of that yet");

        string said = MeshText.Describe(await service.UpdateSettingsAsync(
            MeshText.ParseSettings(["PeerAliveTimeout=70", "staticmode=off", "DampingResistance=0"]), CancellationToken.None));
        FleetMesh mesh = log.State.View.Fleet.Mesh;
        Assert.That((mesh.IsOn, mesh.Settings), Is.EqualTo((true, new MeshSettings { JitterToleranceUs = 0 })));
        Assert.That(said, Does.Contain("PeerAliveTimeout=70\n").And.Contain("JitterTolerance=0\n"));
    }

    [Test]
    public async Task Switching_it_on_again_where_that_is_not_known_yet_changes_neither_keys_nor_settings()
    {
        var log = new FakeLog();
        log.AddHealthyNodes(2);
        log.Send(FleetBuilder.Agree());
        (MeshService service, _) = Lagging(log);
        log.Switch(isOn: true);
        Set(log, new MeshSettings { AdditionalCostUs = 1 });
        FleetMesh before = log.State.View.Fleet.Mesh;
        await service.SwitchAsync(isOn: true, CancellationToken.None);
        Assert.That((log.State.View.Fleet.Mesh.Settings, log.State.View.Fleet.Mesh.Keys.Secret), Is.EqualTo((before.Settings, before.Keys.Secret)));
    }

    [TestCase("n1", "n3")]
    [TestCase("n1", MeshService.Any)]
    public async Task A_latency_that_was_given_counts_until_it_is_taken_back_in_either_direction(string one, string other)
    {
        FakeLog log = MeshFleet.Of(3);
        log.Connect((1, 2, 1), (2, 3, 1), (1, 3, 1));
        (MeshService service, _) = Lagging(log);
        await SetLatencyAsync(service, one, other, "500");
        Assert.That(Latency(), Is.EqualTo(500_000));
        Assert.That(await SetLatencyAsync(service, other, one, "40"), Does.EndWith($"Manual overrides: {one} and {other} 40 ms."));
        Assert.That(Latency(), Is.EqualTo(40_000), "the larger one of before is gone");
        await SetLatencyAsync(service, other, one, "auto");
        Assert.That(Latency(), Is.EqualTo(1_000));

        // As earlier versions stored it.
        foreach ((string from, string to) in new[] { (one, other), (other, one) })
        {
            log.Send(new Command { SetMeshLatency = new SetMeshLatency { From = from.Replace(MeshService.Any, "", StringComparison.Ordinal), To = to.Replace(MeshService.Any, "", StringComparison.Ordinal), LatencyUs = 500_000 } });
        }

        (service, _) = Lagging(log);
        Assert.That(await SetLatencyAsync(service, one, other, "auto"), Is.EqualTo("The measured latency applies again."));
        Assert.That(Latency(), Is.EqualTo(1_000));

        long? Latency() => LinkTable.Of(log.State.View.Fleet).LatencyOf(1, 3);
    }

    private static async Task<string> SetLatencyAsync(MeshService service, string from, string to, string typed) =>
        MeshText.Describe(await service.SetLatencyAsync(MeshText.ParseLatency(from, to, typed), CancellationToken.None));

    private static void Set(FakeLog log, MeshSettings settings) =>
        Assert.That(log.Send(new Command { SetMesh = new SetMesh { IsOn = true, Settings = settings.ToRecord(), Secret = MeshFleet.Key(9) } }).Accepted, Is.True);

    // A server that has what is in the log now, and gets the rest when the next command is committed.
    private static (MeshService Service, FleetState Copy) Lagging(FakeLog log)
    {
        var copy = new FleetState();
        var raft = new FakeRaft(log) { OnCommitted = _ => CatchUp() };
        raft.Lead(1);
        CatchUp();
        return (new MeshService(new FleetRequests(copy, new FleetProposer(raft, TimeProvider.System), TimeProvider.System)), copy);

        void CatchUp()
        {
            foreach ((ulong term, byte[] command) in log.Entries.Skip((int)copy.View.AppliedIndex))
            {
                copy.Apply(new Entry(term, copy.View.AppliedIndex + 1, EntryType.Command, command));
            }
        }
    }
}
