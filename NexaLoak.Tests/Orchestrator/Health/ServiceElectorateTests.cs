using NexaLoak.Orchestrator.Features;
using NexaLoak.Orchestrator.Features.Health;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Health;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Tests.Orchestrator.State;
using NUnit.Framework;
using Raft.Core.Membership;
using Raft.Core.Node;
using Raft.Core.Replication;

namespace NexaLoak.Tests.Orchestrator.Health;

/// <summary>How nodes see the service of node 1: u(p), d(own), ? (no report); a capital is the word of a node that is not alive.</summary>
[TestFixture]
internal sealed class ServiceElectorateTests
{
    [TestCase("ud", ServiceState.Down, TestName = "Of two nodes the other one decides")]
    [TestCase("uD", ServiceState.Up, TestName = "Its own word counts when nobody else is alive")]
    [TestCase("u?", ServiceState.Unknown, TestName = "A missing report is no vote")]
    [TestCase("udu", ServiceState.Unknown, TestName = "A tie decides nothing")]
    [TestCase("udd", ServiceState.Down)]
    [TestCase("uddu?", ServiceState.Unknown, TestName = "Half of the votes are no majority")]
    [TestCase("udddu", ServiceState.Down)]
    [TestCase("UdddU", ServiceState.Down)]
    public void Most_live_nodes_decide(string reports, ServiceState verdict) => Assert.That(Judge(reports), Is.EqualTo(verdict));

    [Test]
    public void Another_voice_against_a_service_never_speaks_for_it()
    {
        var random = new Random(19);
        for (int run = 0; run < 2_000; run++)
        {
            char[] reports = [.. random.GetItems<char>("ud?UD", random.Next(1, 8))];
            ServiceState before = Judge(new string(reports));
            int changed = random.Next(reports.Length);
            reports[changed] = char.IsUpper(reports[changed]) ? 'D' : 'd';
            ServiceState after = Judge(new string(reports));
            Assert.That(after == before || after != ServiceState.Up, $"{new string(reports)}: {before}, then {after}");
        }
    }

    [Test]
    public void Whoever_a_new_leader_has_not_heard_yet_has_a_vote_that_is_missing()
    {
        var log = new FakeLog();
        log.AddHealthyNodes(5);
        log.Send(FleetBuilder.See(5, ServiceState.Down), 1);
        log.Send(FleetBuilder.See(5, ServiceState.Down), 2);
        var raft = new FakeRaft(log);
        raft.Lead(2, TimeSpan.FromSeconds(1), Peer(2, TimeSpan.Zero), Peer(3, null), Peer(4, null), Peer(5, TimeSpan.Zero));
        var contacts = new Contacts(TimeProvider.System);
        NodeSighting sighting = CrashDetector.Look(log.State.View.Fleet, raft.Status, new HealthOptions(), contacts)
            .Single(seen => seen.Node.Name == "n5");
        Assert.That(sighting.Service, Is.EqualTo(ServiceState.Unknown), "two of four say that it is down");
    }

    private static PeerStatus Peer(ulong id, TimeSpan? silence) => new(new NodeId(id), 0, 1, ProgressState.Replicate, silence);

    private static ServiceState Judge(string reports)
    {
        var log = new FakeLog();
        for (int node = 1; node <= reports.Length; node++)
        {
            log.Send(FleetBuilder.Register(node), (ulong)node);
        }

        for (int node = 1; node <= reports.Length; node++)
        {
            if (reports[node - 1] != '?')
            {
                log.Send(FleetBuilder.See(1, char.ToLowerInvariant(reports[node - 1]) == 'u' ? ServiceState.Up : ServiceState.Down), (ulong)node);
            }
        }

        FleetData fleet = log.State.View.Fleet;
        return ServiceElectorate.Judge(fleet, "n1", node => !char.IsUpper(reports[(int)node.RaftId - 1]));
    }
}
