using System.Collections.Immutable;
using System.Globalization;
using NexaLoak.Orchestrator.Features;
using NexaLoak.Orchestrator.Features.Health;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Health;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Tests.Orchestrator.Membership;
using NUnit.Framework;
using Raft.Core.Consensus;
using Raft.Core.Membership;
using Raft.Core.Node;
using Raft.Core.Replication;

namespace NexaLoak.Tests.Orchestrator.State;

/// <summary>The replicated state of 250 servers, and what a leader makes of it, by the commands that they would give.</summary>
[Parallelizable(ParallelScope.All)]
public sealed class LargeFleetTests
{
    private const int Voters = 5;
    private const int Servers = 250;

    private static readonly HealthOptions Options = new();

    [Test]
    public void A_leader_of_250_servers_finds_those_that_crash_and_no_others()
    {
        var time = new ManualTimeProvider();
        var contacts = new Contacts(time);
        FleetState state = Grow();
        HashSet<string> crashed = [];
        foreach (FleetNode node in state.View.Fleet.Nodes.Values)
        {
            contacts.Hear(node.RaftId);
        }

        Observe(state, crashed, term: 1);
        Judge(state, contacts, crashed);
        Assert.That(state.View.Fleet.Nodes.Values.Select(node => node.Health), Is.All.EqualTo(NodeHealth.Healthy));
        Assert.That(state.View.Fleet.Reports, Has.Count.LessThan(Servers * 9), "each is watched by a few, not by all");

        crashed = [.. Enumerable.Range(100, 20).Select(Name)];
        time.Advance(Options.ContactTimeout);
        foreach (FleetNode node in state.View.Fleet.Nodes.Values.Where(node => !crashed.Contains(node.Name)))
        {
            contacts.Hear(node.RaftId);
        }

        // Their watchers may have crashed too: others take over once the leader has said who is silent.
        for (int round = 0; round < 3; round++)
        {
            Observe(state, crashed, term: 1);
            Judge(state, contacts, crashed);
        }

        Assert.That(state.View.Fleet.Nodes.Values.Where(node => node.Health == NodeHealth.Crashed).Select(node => node.Name), Is.EquivalentTo(crashed));
        var view = new NodeView
        {
            Name = "n1",
            Leader = "n1",
            IsFresh = true,
            NowUnixMs = FleetBuilder.Time,
            Members = NodeViewMembers(),
            Term = 1,
        };
        Assert.That(FleetSummary.Of(state.View.Fleet, view).Verdict.Headline, Does.StartWith("n100, n101"));
    }

    private static ImmutableSortedDictionary<ulong, string> NodeViewMembers() =>
        ImmutableSortedDictionary.CreateRange(Enumerable.Range(1, Voters).Select(number => KeyValuePair.Create((ulong)number, Name(number))));

    private static string Name(int number) => string.Create(CultureInfo.InvariantCulture, $"n{number}");

    private static FleetState Grow()
    {
        var state = new FleetState();
        state.Send(FleetBuilder.Agree());
        for (int node = 1; node <= Voters; node++)
        {
            state.Send(FleetBuilder.Register(node), (ulong)node);
        }

        state.Send(new Command { SetVoters = new SetVoters { RaftIds = { Enumerable.Range(1, Voters).Select(id => (ulong)id) } } });
        for (int node = Voters + 1; node <= Servers; node++)
        {
            Assert.That(state.Send(MembershipTests.Offer(secret: node)).Accepted, Is.True);
            CommandReply joined = state.Send(MembershipTests.Join(Name(node), node, secret: node));
            Assert.That(joined.Accepted, Is.True, joined.Reason);
        }

        return state;
    }

    // What each server that lives reports of those that it watches.
    private static void Observe(FleetState state, HashSet<string> crashed, ulong term)
    {
        foreach (FleetNode node in state.View.Fleet.Nodes.Values.Where(node => !crashed.Contains(node.Name)))
        {
            var report = new ReportServices();
            report.Observations.AddRange(Watchers.TargetsOf(state.View.Fleet, node.Name).Select(target => new ServiceObservation
            {
                Target = target.Name,
                IsUp = !crashed.Contains(target.Name),
                SinceUnixMs = FleetBuilder.Time,
            }));
            CommandReply reply = state.View.Fleet.Membership.Votes(node)
                ? state.Send(new Command { ReportServices = report }, node.RaftId, term)
                : state.Send(new Command { RelayReport = new RelayReport { Node = node.Name, Services = report } }, 1, term);
            Assert.That(reply.Accepted, Is.True, reply.Reason);
        }
    }

    private static void Judge(FleetState state, Contacts contacts, HashSet<string> crashed)
    {
        var status = new RaftStatus
        {
            Id = new NodeId(1),
            Role = Role.Leader,
            Term = 1,
            Leader = new NodeId(1),
            LeadingFor = TimeSpan.FromHours(1),
            LastIndex = 1,
            CommitIndex = 1,
            AppliedIndex = 1,
            Configuration = new ClusterConfiguration(Enumerable.Range(1, Voters).Select(id => new NodeId((ulong)id))),
            Peers = [.. Enumerable.Range(2, Voters - 1).Select(id => new PeerStatus(new NodeId((ulong)id), 1, 2, ProgressState.Replicate, TimeSpan.Zero))],
        };
        foreach (NodeSighting sighting in CrashDetector.Look(state.View.Fleet, status, Options, contacts))
        {
            if (CrashDetector.Judge(sighting, inGrace: false, Options.RecoveryTime, Options) is { } verdict)
            {
                Assert.That(verdict.Health != NodeHealth.Crashed || crashed.Contains(verdict.Name), Is.True, $"{verdict.Name} is well");
                Assert.That(state.Send(new Command { JudgeNode = verdict }).Accepted, Is.True);
            }
        }
    }
}
