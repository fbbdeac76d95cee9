using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using NexaLoak.Orchestrator.Features.Membership.Registration;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Tests.Orchestrator.State;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Membership;

[TestFixture]
internal sealed class NodeRegistrarTests
{
    private static readonly LocalNode Self = new("n1", "10.0.0.1", 443, "10.0.0.1:8080");

    [Test]
    public async Task A_node_announces_itself_until_the_state_shows_it()
    {
        var time = new ManualTimeProvider();
        var log = new FakeLog();
        var raft = new FakeRaft(log) { LosesForwarded = true };
        raft.Lead(1);
        using NodeRegistrar registrar = Registrar(Self, raft, log, time);
        await registrar.StartAsync(CancellationToken.None);
        await time.AdvanceUntilAsync(() => raft.Forwarded >= 3, "the announcement is repeated");

        raft.LosesForwarded = false;
        await time.AdvanceUntilAsync(() => log.State.View.Fleet.Nodes.ContainsKey("n1"), "the state shows the node");
        await time.AdvanceUntilAsync(() => registrar.ExecuteTask is { IsCompletedSuccessfully: true }, "the announcements end");
    }

    [Test]
    public async Task A_changed_configuration_is_announced()
    {
        var time = new ManualTimeProvider();
        var log = new FakeLog();
        log.Send(FleetBuilder.Register(1), 1);
        var raft = new FakeRaft(log);
        raft.Lead(1);
        using NodeRegistrar registrar = Registrar(Self with { ServicePort = 8443 }, raft, log, time);
        await registrar.StartAsync(CancellationToken.None);
        await time.AdvanceUntilAsync(() => log.State.View.Fleet.Nodes["n1"].ServicePort == 8443, "the state shows the change");
    }

    [Test]
    public async Task What_would_be_refused_is_said_once_and_not_sent()
    {
        var time = new ManualTimeProvider();
        var log = new FakeLog();
        Command neighbour = FleetBuilder.Register(2);
        neighbour.RegisterNode.Address = Self.Address;
        log.Send(neighbour, 2);
        var raft = new FakeRaft(log);
        raft.Lead(1);
        using var lines = new LogSink();
        using NodeRegistrar registrar = Registrar(Self, raft, log, time, lines.CreateLogger<NodeRegistrar>());
        await registrar.StartAsync(CancellationToken.None);
        await time.AdvanceUntilAsync(() => lines.Failures.Any(), "the reason is logged");
        await time.AdvanceSlowlyAsync(TimeSpan.FromSeconds(5));
        Assert.That(lines.Failures.Single(), Does.Contain("The address 10.0.0.1 belongs to node n2."));
        Assert.That(raft.Forwarded, Is.Zero);

        log.Send(FleetBuilder.Register(2), 2);
        await time.AdvanceUntilAsync(() => log.State.View.Fleet.Nodes.ContainsKey("n1"), "the node registers once its address is free");
    }

    private static NodeRegistrar Registrar(
        LocalNode self, FakeRaft raft, FakeLog log, ManualTimeProvider time, ILogger<NodeRegistrar>? logger = null) =>
        new(self, raft, log.State, new FleetProposer(raft, time), time, logger ?? NullLogger<NodeRegistrar>.Instance);
}
