using System.Collections.Immutable;
using NexaLoak.Orchestrator.Features.Dns;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Dns.Operations;
using NexaLoak.Orchestrator.Fleet.Health;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Providers.Dns;
using NexaLoak.Tests.Orchestrator.State;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Health;

/// <summary>What the verdict on a service means for the domain.</summary>
[TestFixture]
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
internal sealed class LostServiceTests
{
    private static readonly PlanContext Context = new("c1", "vpn.example.com", 5, ImmutableHashSet<OperationSubject>.Empty, FleetBuilder.Time);

    private readonly FakeLog _log = new();

    public LostServiceTests()
    {
        _log.AddHealthyNodes(3);
        _log.Send(FleetBuilder.Agree());
    }

    [Test]
    public void Its_address_leaves_and_returns_with_the_verdict_and_not_with_the_first_answers()
    {
        _log.Send(FleetBuilder.JudgeService(2, isDown: true));
        Assert.That(Plan(1, 2, 3), Is.EqualTo(["unassign 10.0.0.2 of n2, record r2 (ServiceDown)"]));

        _log.Send(FleetBuilder.Observe(2, isUp: true), 1);
        _log.Send(FleetBuilder.Observe(2, isUp: true), 3);
        Assert.That(Plan(1, 3), Is.Empty, "it must stay healthy for a while");
        Assert.That(Condition(2), Is.EqualTo(NodeCondition.ServiceDown));

        _log.Send(FleetBuilder.JudgeService(2, isDown: false));
        Assert.That(Plan(1, 3), Is.EqualTo(["assign 10.0.0.2 to n2"]));
        Assert.That(Condition(2), Is.EqualTo(NodeCondition.Healthy));
    }

    [Test]
    public void Before_the_verdict_it_keeps_its_record_and_gets_none()
    {
        _log.Send(FleetBuilder.Observe(2, isUp: false), 1);
        _log.Send(FleetBuilder.Observe(2, isUp: false), 3);
        Assert.That(Plan(1, 2, 3), Is.Empty);
        Assert.That(Plan(1, 3), Is.Empty);
    }

    [Test]
    public void When_all_services_are_down_the_domain_stays_as_it_is()
    {
        foreach (int node in (int[])[1, 2, 3])
        {
            _log.Send(FleetBuilder.JudgeService(node, isDown: true));
        }

        Assert.That(Plan(1, 2, 3), Is.Empty);
    }

    [Test]
    public void A_crash_is_the_stronger_reason()
    {
        _log.Send(FleetBuilder.JudgeService(2, isDown: true));
        _log.Send(FleetBuilder.Judge(2, NodeHealth.Crashed, ControlState.Unreachable));
        Assert.That(Plan(1, 2, 3), Is.EqualTo(["unassign 10.0.0.2 of n2, record r2 (Crashed)"]));
    }

    private NodeCondition Condition(int node)
    {
        FleetData fleet = _log.State.View.Fleet;
        return fleet.Server(fleet.Nodes[$"n{node}"]).Condition;
    }

    private string[] Plan(params int[] published)
    {
        DomainRecord[] records =
            [.. published.Select(node => new DomainRecord($"r{node}", FleetBuilder.Address(node), new RecordOwner("c1", $"n{node}", 1), 60))];
        return [.. DomainPlanner.Plan(_log.State.View.Fleet, new DomainContent("c1", 60, records), Context).Changes.Select(change => change.ToString())];
    }
}
