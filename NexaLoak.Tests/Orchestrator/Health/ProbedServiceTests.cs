using NexaLoak.Orchestrator.Features.Health;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Fleet.Vpn;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Tests.Orchestrator.State;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Health;

[TestFixture]
internal sealed class ProbedServiceTests
{
    // + is an answer, 0 silence, - a refusal, ? says nothing; below each the state that follows: u(p), d(own), . (unknown). A capital: it is known to answer.
    [TestCase("0000", ".uuu", TestName = "A service that never says anything is up")]
    [TestCase("++000", ".UUUD", TestName = "One that answered before is down when it is silent")]
    [TestCase("++?0?0?0", ".UUUUUUD", TestName = "Probes that could not be sent do not count")]
    [TestCase("0+00+0---", ".uuuuuuud", TestName = "A single answer may be the end of the process")]
    [TestCase("++---0000++", ".UUUDDDDDDU", TestName = "One that hangs from its restart on stays down")]
    public void Silence_counts_against_a_service_that_answered(string probes, string states)
    {
        ProbedService service = Service();
        Assert.That(Run(service, probes, isKnownToAnswer: false), Is.EqualTo(states));
    }

    [Test]
    public void What_others_know_counts_too() =>
        Assert.That(Run(Service(), "000", isKnownToAnswer: true), Is.EqualTo("..d"));

    [TestCase("00", ".uuuuuu", TestName = "After a service that was up, the first answers are those of its last process")]
    [TestCase("---", ".UUUUDD", TestName = "After one that was down, they are its own")]
    public void A_service_that_is_configured_anew_may_have_stopped_answering(string before, string states)
    {
        ProbedService last = Service();
        Run(last, before, isKnownToAnswer: false);
        ProbedService service = last.Renew(Node(), new VpnDocument { Version = 1 }, nowUnixMs: 1);

        Assert.That(Run(service, "+++0000", isKnownToAnswer: false), Is.EqualTo(states));
        Assert.That(Run(service, "++", isKnownToAnswer: false, nowUnixMs: 60_000), Does.EndWith("U"));
    }

    private static ProbedService Service() => new(Node(), VpnDocument.None, new HealthOptions());

    private static FleetNode Node()
    {
        var log = new FakeLog();
        log.AddHealthyNodes(1);
        return log.State.View.Fleet.Nodes["n1"];
    }

    private static string Run(ProbedService service, string probes, bool isKnownToAnswer, long nowUnixMs = 1)
    {
        string seen = "";
        foreach (char probe in probes)
        {
            ProbeResult result =
                probe switch { '+' => ProbeResult.Success, '0' => ProbeResult.Silence, '-' => ProbeResult.Failure, _ => ProbeResult.Inconclusive };
            service.Add(result, isKnownToAnswer, nowUnixMs);
            string state = service.State switch { ServiceState.Up => "u", ServiceState.Down => "d", _ => "." };
            seen += service.Answers ? state.ToUpperInvariant() : state;
        }

        return seen;
    }
}
