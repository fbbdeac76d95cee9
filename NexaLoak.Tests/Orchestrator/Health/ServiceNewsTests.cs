using NexaLoak.Orchestrator.Features.Health;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Vpn;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Tests.Orchestrator.State;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Health;

/// <summary>Node 1 has seen the service of node 2 up, and answering.</summary>
[TestFixture]
internal sealed class ServiceNewsTests
{
    [Test]
    public void What_the_state_says_is_no_news_until_the_next_term()
    {
        FakeLog log = Fleet(agreed: true);
        Command? news = News(log, term: 1);
        var expected = new ServiceObservation { Target = "n2", IsUp = true, SinceUnixMs = 7, Answers = true };
        Assert.That(news?.ReportServices.Observations.Single(), Is.EqualTo(expected));

        log.Send(news!, 1);
        Assert.That(News(log, term: 1), Is.Null);
        Assert.That(News(log, term: 2)?.ReportServices, Is.EqualTo(news?.ReportServices), "the next leader has to hear it too");

        log.Send(FleetBuilder.Observe(2, isUp: false), 1);
        Assert.That(News(log, term: 1), Is.Not.Null, "the state is wrong");
    }

    [Test]
    public void That_a_service_answers_is_news_until_the_fleet_knows()
    {
        FakeLog log = Fleet(agreed: true);
        log.Send(FleetBuilder.Observe(2, isUp: true), 1);
        Assert.That(News(log, term: 1), Is.Not.Null);
        log.Send(FleetBuilder.Observe(1, isUp: true, answers: true), 2);
        Assert.That(News(log, term: 1), Is.Not.Null, "another service");
        log.Send(FleetBuilder.Observe(2, isUp: true, answers: true), 2);
        Assert.That(News(log, term: 1), Is.Null, "another observer has said it");
    }

    [Test]
    public void A_fleet_with_an_older_node_is_told_as_that_one_understands_it()
    {
        FakeLog log = Fleet(agreed: false);
        Command? news = News(log, term: 1);
        Assert.That(news?.ReportHealth.Sightings.Single(), Is.EqualTo(new ServiceSighting { Target = "n2", State = ServiceState.Up, SinceUnixMs = 7 }));
        log.Send(news!, 1);
        Assert.That(News(log, term: 2), Is.Null);
    }

    private static FakeLog Fleet(bool agreed)
    {
        var log = new FakeLog();
        log.Send(FleetBuilder.Register(1), 1);
        log.Send(FleetBuilder.Register(2), 2);
        if (agreed)
        {
            log.Send(FleetBuilder.Agree());
        }

        return log;
    }

    private static Command? News(FakeLog log, ulong term)
    {
        FleetData fleet = log.State.View.Fleet;
        var seen = new ProbedService(fleet.Nodes["n2"], VpnDocument.None, new HealthOptions());
        seen.Add(ProbeResult.Success, isKnownToAnswer: false, 7);
        seen.Add(ProbeResult.Success, isKnownToAnswer: false, 7);
        return ServiceNews.Of(fleet, "n1", term, [seen, new ProbedService(fleet.Nodes["n1"], VpnDocument.None, new HealthOptions())]);
    }
}
