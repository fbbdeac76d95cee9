using NexaLoak.Orchestrator.Features.Health;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Health;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Tests.Orchestrator.State;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Health;

/// <summary>What the other servers make of a report of overload.</summary>
[Parallelizable]
internal sealed class OverloadTests
{
    [TestCase(true, ControlState.Reachable, ProbeResult.Silence, ServiceState.Up)]
    [TestCase(true, ControlState.Reachable, ProbeResult.Failure, ServiceState.Down)]
    [TestCase(true, ControlState.Unreachable, ProbeResult.Silence, ServiceState.Down)]
    [TestCase(false, ControlState.Reachable, ProbeResult.Silence, ServiceState.Down)]
    public void It_excuses_only_the_late_answers_of_a_server_that_the_leader_hears(
        bool reports,
        ControlState control,
        ProbeResult result,
        ServiceState expected
    )
    {
        var log = new FakeLog();
        log.Send(
            new Command
            {
                RegisterNode = new()
                {
                    Name = "n1",
                    Address = "203.0.113.1",
                    ServicePort = 443,
                },
            }
        );
        log.Send(FleetBuilder.Agree());
        log.Send(new Command { ReportOverload = new() { IsOverloaded = true } });
        log.Send(new Command { ReportOverload = new() { IsOverloaded = reports } });
        FleetData fleet = log.State.View.Fleet;
        fleet = fleet with { Nodes = fleet.Nodes.SetItem("n1", fleet.Nodes["n1"] with { Control = control }) };
        var options = new HealthOptions();
        var service = new ProbedService(fleet.Nodes["n1"], fleet.Vpn, options);

        for (int probe = 0; probe < options.ProbesUntilDown; probe++)
        {
            service.Add(result, isKnownToAnswer: true, nowUnixMs: probe, Overload.IsReported(fleet, "n1"));
        }

        Assert.That(service.State, Is.EqualTo(expected));
        string[] findings = reports && control == ControlState.Reachable ? ["n1 lacks CPU"] : [];
        Assert.That(
            Overload.Findings(fleet, fleet.ChecksOf("n1").OverloadedSinceUnixMs).Select(finding => finding.Problem.Text),
            Is.EqualTo(findings)
        );
    }
}
