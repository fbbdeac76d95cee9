using NexaLoak.Orchestrator.Features.Health;
using NexaLoak.Orchestrator.Fleet.Health;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Tests.Orchestrator.State;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Health;

[TestFixture]
internal sealed class ServiceJudgeTests
{
    private static readonly HealthOptions Options = new();

    [TestCase(ServiceState.Down, 0, NodeHealth.Healthy, true)]
    [TestCase(ServiceState.Down, 0, NodeHealth.Unknown, true)]
    [TestCase(ServiceState.Down, 2, NodeHealth.Healthy, false, Description = "Silent for as long as its service: it may have crashed")]
    [TestCase(ServiceState.Down, 0, NodeHealth.Crashed, false, Description = "The crash says it all")]
    [TestCase(ServiceState.Unknown, 0, NodeHealth.Healthy, false)]
    [TestCase(ServiceState.Up, 0, NodeHealth.Healthy, false)]
    public void A_service_is_lost_when_most_say_so_and_its_node_lives(ServiceState seen, double silentFor, NodeHealth health, bool isLost) =>
        Assert.That(Judge(seen, silentFor, health, ServiceVerdict.None, servedFor: 60)?.IsDown, Is.EqualTo(isLost ? true : null));

    [TestCase(ServiceState.Up, 4.9, 1, false)]
    [TestCase(ServiceState.Up, 5, 1, true)]
    [TestCase(ServiceState.Up, 9.9, 2, false)]
    [TestCase(ServiceState.Up, 10, 2, true)]
    [TestCase(ServiceState.Unknown, 60, 1, false)]
    [TestCase(ServiceState.Down, 60, 1, false)]
    public void It_is_back_once_it_has_served_for_long_enough(ServiceState seen, double servedFor, int losses, bool isBack)
    {
        ServiceVerdict known = ServiceVerdict.None;
        for (int loss = 0; loss < losses; loss++)
        {
            known = known.Lose(FleetBuilder.Time);
        }

        Assert.That(Judge(seen, silentFor: 9, NodeHealth.Healthy, known, servedFor)?.IsDown, Is.EqualTo(isBack ? false : null));
    }

    [Test]
    public void The_time_to_serve_doubles_up_to_a_limit()
    {
        double[] seconds = [.. new uint[] { 0, 1, 2, 3, 4, 7, 8, 32 }.Select(losses => ServiceJudge.TimeToServe(losses, Options).TotalSeconds)];
        Assert.That(seconds, Is.EqualTo([5, 5, 10, 20, 40, 320, 600, 600]));
        HealthOptions patient = Options with { RecoveryTime = TimeSpan.FromHours(1) };
        Assert.That(ServiceJudge.TimeToServe(1, patient), Is.EqualTo(patient.RecoveryTime), "an operator may ask for more than the limit");
    }

    private static JudgeService? Judge(ServiceState seen, double silentFor, NodeHealth health, ServiceVerdict known, double servedFor)
    {
        var log = new FakeLog();
        log.AddHealthyNodes(1);
        var sighting = new NodeSighting(
            log.State.View.Fleet.Nodes["n1"] with { Health = health }, ControlState.Reachable, TimeSpan.FromSeconds(silentFor), seen);
        return ServiceJudge.Judge(sighting, known, TimeSpan.FromSeconds(servedFor), Options);
    }
}
