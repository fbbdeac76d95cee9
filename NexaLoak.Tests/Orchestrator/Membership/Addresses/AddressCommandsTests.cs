using NexaLoak.Orchestrator;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Membership.Addresses;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Tests.Orchestrator.State;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Membership.Addresses;

[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
internal sealed class AddressCommandsTests
{
    private const string New = "203.0.113.9";

    private readonly FakeLog _log = new();

    public AddressCommandsTests()
    {
        _log.AddHealthyNodes(3);
        _log.Send(FleetBuilder.Agree());
    }

    private FleetData Fleet => _log.State.View.Fleet;

    [Test]
    public void A_crashed_server_starts_afresh_once_the_leader_accepts_its_claim()
    {
        _log.Send(FleetBuilder.Judge(2, NodeHealth.Crashed, ControlState.Unreachable));
        Assert.That(Move(At(2, New)), Is.False);
        Claim(2, New);
        Assert.That(Fleet.Nodes["n2"].Address, Is.EqualTo("10.0.0.2"));
        Assert.That(Move(At(2, New)));
        Assert.That(Fleet.Nodes["n2"] is { Address: New, FormerAddress: "10.0.0.2", Requested: null, Health: NodeHealth.Unknown });
    }

    [Test]
    public void A_server_gets_the_address_of_another_only_in_a_swap()
    {
        Assert.That(Request(At(1, "10.0.0.2")), Is.False);
        Claim(1, "10.0.0.2");
        Assert.That(Move(At(1, "10.0.0.2")), Is.False);
        Verdict finding = AddressFindings.Of(Fleet, FleetBuilder.Time + 60_000).Single();
        Assert.That(finding.You, Does.Contain("still lists n2").And.Contain("nexaloak servers address set"));

        Claim(2, "10.0.0.1");
        Assert.That(Move(At(1, "10.0.0.2"), At(2, "10.0.0.1")));
        Assert.That(Fleet.NodeByAddress("10.0.0.1")!.Name, Is.EqualTo("n2"));
    }

    [Test]
    public void A_chain_of_moves_waits_for_its_last_server()
    {
        Assert.That(Request(At(1, "10.0.0.2"), At(2, "10.0.0.3"), At(3, New)));
        Assert.That(AddressCommands.Movable(Fleet, [At(1, "10.0.0.2"), At(2, "10.0.0.3")]), Is.Empty);
    }

    [Test]
    public void A_false_claim_does_not_block_the_true_one()
    {
        Claim(1, New);
        Claim(2, New);
        Assert.That(Move(At(1, New), At(2, New)), Is.False);
        Assert.That(Move(At(2, New)));
    }

    [Test]
    public void A_connected_server_that_does_not_answer_at_its_address_gets_the_command_as_advice()
    {
        Assert.That(Claim(2, New) && Move(At(2, New)));
        _log.Send(FleetBuilder.Done(_log.Send(FleetBuilder.Assign(1)).OperationId));
        _log.Send(FleetBuilder.Judge(2, NodeHealth.Crashed, ControlState.Reachable));
        Array.ForEach([1ul, 2ul, 3ul], observer => _log.Send(FleetBuilder.See(2, ServiceState.Down), observer));
        var tested = new Verdict(VerdictLevel.Handled, Message.Of("servers_tested", $"n2 is being tested"), 0, "", Wait.NothingToDo);

        Assert.That(AddressFindings.WithHint(Fleet, [tested]).Single().You, Does.Contain("address set").And.Not.Contain("Nothing"));
    }

    [TestCase("127.0.0.1")]
    [TestCase("192.168.0.1")]
    [TestCase("2001:db8::1")]
    [TestCase("nowhere")]
    public void A_public_server_needs_a_public_IPv4_address(string address)
    {
        Assert.That(Claim(1, New) && Move(At(1, New)));
        Assert.That(Claim(1, address), Is.False);
        Assert.That(Request(At(2, "203.0.113.2"), At(1, address)), Is.False);
        Assert.That(Fleet.Nodes["n2"].Requested, Is.Null);
    }

    private static ServerAddress At(int node, string address) => new() { Name = $"n{node}", Address = address };

    private bool Claim(ulong node, string address) => _log.Send(new Command { ClaimAddress = new() { Address = address } }, node).Accepted;

    private bool Request(params ServerAddress[] servers) =>
        _log.Send(new Command { RequestAddresses = new() { Servers = { servers } } }).Accepted;

    private bool Move(params ServerAddress[] servers) => _log.Send(new Command { MoveServers = new() { Servers = { servers } } }).Accepted;
}
