using System.Collections.Concurrent;
using Microsoft.Extensions.Logging.Abstractions;
using NexaLoak.Orchestrator.Features.Dns;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Tests.Orchestrator.State;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Dns;

[TestFixture]
internal sealed class NameAnnouncerTests
{
    private const string Name = "vpn.example.com";

    [Test]
    public async Task A_node_says_its_name_once_all_understand_it_and_again_when_it_was_given_up_meanwhile()
    {
        var time = new ManualTimeProvider();
        var log = new FakeLog();
        log.AddHealthyNodes(2);
        var raft = new FakeRaft(log, id: 2);
        raft.Lead(1);
        var domains = new ScriptedDomains(new ConcurrentDictionary<string, ScriptedDomain>(), Name);
        using var announcer = new NameAnnouncer(
            domains, raft, log.State, new FleetProposer(raft, time), time, NullLogger<NameAnnouncer>.Instance);
        await announcer.StartAsync(CancellationToken.None);
        await time.AdvanceSlowlyAsync(TimeSpan.FromSeconds(5));
        Assert.That(raft.Forwarded, Is.Zero, "older nodes would not understand it");

        log.ServeWithoutPrimary("go.example.com", 1);
        await time.AdvanceUntilAsync(() => log.State.View.Fleet.Names.Served.Contains(Name), "the name is served");
        await time.AdvanceSlowlyAsync(TimeSpan.FromSeconds(5));
        Assert.That(raft.Forwarded, Is.EqualTo(1));

        log.Send(FleetBuilder.Judge(2, NodeHealth.Crashed, ControlState.Unreachable));
        Assert.That(log.Send(new Command { RetireName = new RetireName { Name = Name, LeaveRecords = true } }).Accepted, Is.True);
        await time.AdvanceUntilAsync(() => log.State.View.Fleet.Names.Served.Contains(Name), "the name is served again");
        await announcer.StopAsync(CancellationToken.None);
    }
}
