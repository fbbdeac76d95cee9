using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Health;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Tests.Orchestrator.State;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Health;

[TestFixture]
internal sealed class ServiceCommandsTests
{
    private const long Hour = 3_600_000;

    // Minutes between a loss and the one before, and how many losses count in the end.
    [TestCase("0", 1u)]
    [TestCase("0 10 60", 3u)]
    [TestCase("0 10 61", 1u)]
    [TestCase("0 10 61 1", 2u)]
    [TestCase("0 1 -30 1", 4u, Description = "The next leader's clock is behind")]
    public void Losses_are_counted_until_a_quiet_hour(string minutes, uint losses)
    {
        long now = FleetBuilder.Time;
        ServiceVerdict verdict = ServiceVerdict.None;
        foreach (string gap in minutes.Split(' '))
        {
            now += long.Parse(gap) * Hour / 60;
            verdict = verdict.Lose(now).Restore(now + 1);
        }

        Assert.That(verdict, Has.Property("Losses").EqualTo(losses).And.Property("LostUnixMs").EqualTo(now).And.Property("IsDown").False);
    }

    [Test]
    public void Nothing_of_it_is_carried_out_before_every_node_knows_it()
    {
        var log = new FakeLog();
        log.AddHealthyNodes(2);
        Assert.That(log.Send(FleetBuilder.Observe(2, isUp: false)).Accepted, Is.False);
        Assert.That(log.Send(FleetBuilder.JudgeService(2, isDown: true)).Accepted, Is.False);
        Assert.That(log.Send(FleetBuilder.Unassign(2, "r", UnassignReason.ServiceDown)).Accepted, Is.False);

        log.Send(FleetBuilder.Agree());
        Assert.That(log.Send(FleetBuilder.Observe(2, isUp: false)).Accepted, Is.True);
        Assert.That(log.Send(FleetBuilder.JudgeService(2, isDown: true)).Accepted, Is.True);
        Assert.That(log.Send(FleetBuilder.Unassign(2, "r", UnassignReason.ServiceDown)).Accepted, Is.True);
    }

    [Test]
    public void A_verdict_is_an_incident_once()
    {
        FakeLog log = Fleet();
        foreach (bool isDown in (bool[])[false, true, true, false, false])
        {
            Assert.That(log.Send(FleetBuilder.JudgeService(2, isDown)).Accepted, Is.True);
        }

        Assert.That(log.State.View.Fleet.Incidents.TakeLast(3).Select(incident => incident.Kind), Is.EqualTo(
            [IncidentKind.Healthy, IncidentKind.ServiceLost, IncidentKind.ServiceRestored]));
    }

    [Test]
    public void That_a_service_answers_is_remembered_until_its_node_moves()
    {
        FakeLog log = Fleet();
        log.Send(FleetBuilder.Observe(2, isUp: true, answers: true));
        log.Send(FleetBuilder.Observe(2, isUp: false, answers: false));
        log.Send(FleetBuilder.Register(2), 2);
        Assert.That(log.State.View.Fleet.Services["n2"].Answers, Is.True);

        Command moved = FleetBuilder.Register(2);
        moved.RegisterNode.ServicePort = 8443;
        log.Send(moved, 2);
        Assert.That(log.State.View.Fleet.Services, Is.Empty);
    }

    [Test]
    public void A_new_configuration_of_the_services_excuses_silence_but_not_of_one_that_is_down()
    {
        FakeLog log = Fleet();
        log.Send(FleetBuilder.Observe(1, isUp: true, answers: true));
        log.Send(FleetBuilder.Observe(2, isUp: true, answers: true));
        log.Send(FleetBuilder.JudgeService(2, isDown: true));
        FleetData fleet = ServiceCommands.ForgetAnswers(log.State.View.Fleet);
        Assert.That(fleet.Services.Select(service => (service.Key, service.Value.Answers)), Is.EqualTo([("n1", false), ("n2", true)]));
    }

    [Test]
    public void An_observation_that_can_not_be_right_is_refused()
    {
        FakeLog log = Fleet();
        Assert.That(log.Send(FleetBuilder.Observe(9, isUp: true)).Accepted, Is.False, "no such target");
        Assert.That(log.Send(FleetBuilder.Observe(1, isUp: true), proposer: 9).Accepted, Is.False, "no such observer");
        Command early = FleetBuilder.Observe(1, isUp: true);
        early.ReportServices.Observations[0].SinceUnixMs = -1;
        Assert.That(log.Send(early).Accepted, Is.False, "no such time");
        Assert.That(log.Send(FleetBuilder.JudgeService(9, isDown: true)).Accepted, Is.False, "no such service");
    }

    private static FakeLog Fleet()
    {
        var log = new FakeLog();
        log.AddHealthyNodes(2);
        log.Send(FleetBuilder.Agree());
        return log;
    }
}
