using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Health;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Tests.Orchestrator.State;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Health;

internal sealed class InboundHealthTests
{
    [TestCase("main", "n1 n2", "n3")]
    [TestCase("reserve", "n1", "n2 n3")]
    [TestCase("unchecked", "", "n3")]
    public void An_inbound_works_where_a_running_server_has_passed_a_request_through_it(string inbound, string working, string failing)
    {
        var log = new FakeLog();
        log.AddHealthyNodes(4);
        log.Send(FleetBuilder.Judge(3, NodeHealth.Crashed, ControlState.Unreachable));
        CheckResult main = new("main", "http://a.test"),
            reserve = new("reserve", "http://a.test");
        var well = new ServerChecks { Results = [main, new("main", "http://b.test", CheckStage.Egress), reserve] };
        var partial = new ServerChecks { Results = [main, reserve with { Stage = CheckStage.Egress, IsAdvisory = true }] };
        FleetData fleet = log.State.View.Fleet with { Checks = FleetData.Empty.Checks.Add("n1", well).Add("n2", partial).Add("n3", well) };

        ILookup<ServiceState, string> servers = InboundHealth.Of(fleet, inbound);

        Assert.That(string.Join(' ', servers[ServiceState.Up]), Is.EqualTo(working));
        Assert.That(string.Join(' ', servers[ServiceState.Down]), Is.EqualTo(failing));
    }
}
