using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Providers.Dns;
using NexaLoak.Tests.Orchestrator.State;
using NUnit.Framework;
using Raft.Core.Consensus;

namespace NexaLoak.Tests.Orchestrator.Dns;

/// <summary>A fleet whose configured name changes before it has a primary name.</summary>
[TestFixture]
[Parallelizable(ParallelScope.All)]
internal sealed class ServedNameTests
{
    private const string Old = ReconcilerHarness.Name;
    private const string New = "go.example.org";

    [Test]
    public async Task Leaders_with_the_old_and_the_new_name_keep_both_in_line_and_write_nothing_twice()
    {
        await using var harness = new ReconcilerHarness();
        FakeRaft first = harness.StartNode(1, New);
        FakeRaft second = harness.StartNode(2, Old);
        harness.Publish(3);
        harness.Log.AddHealthyNodes(3);
        harness.Log.ServeWithoutPrimary(Old, 3);
        harness.Log.Serve(New, 1);

        first.Lead(1);
        await UntilAsync(harness, New, 3);
        int writes = harness.At(New).Writes.Count;
        for (ulong term = 2; term <= 5; term++)
        {
            (FakeRaft next, FakeRaft last) = term % 2 == 0 ? (second, first) : (first, second);
            last.Show(Role.Follower, term);
            next.Lead(term);
            await harness.Time.AdvanceSlowlyAsync(TimeSpan.FromSeconds(20));
        }

        Assert.That(harness.At(Old).Writes, Is.Empty);
        Assert.That(harness.At(New).Writes, Has.Count.EqualTo(writes));

        harness.Log.Send(FleetBuilder.Judge(3, NodeHealth.Crashed, ControlState.Unreachable), term: 5);
        await UntilAsync(harness, New, 2);
        await UntilAsync(harness, Old, 2);
        Assert.That(harness.Fleet.Incidents.Count(incident => incident.Kind == IncidentKind.Unassigned), Is.EqualTo(1), "it is one event for the fleet");
    }

    [Test]
    public async Task A_retired_name_loses_its_records_and_is_forgotten()
    {
        await using var harness = new ReconcilerHarness();
        harness.Publish(3);
        DomainRecord stranger = harness.Domain.Add("198.51.100.7", owner: null);
        harness.Log.AddHealthyNodes(3);
        harness.Log.ServeWithoutPrimary(Old, 3);
        harness.Log.Serve(New, 1);
        harness.Log.Serve(New, 2);
        Assert.That(Retire(harness, Old).Reason, Does.Contain($"{Old} is the configured name of n3."));
        harness.Log.Serve(New, 3);
        harness.StartNode(1, New).Lead(1);
        await UntilAsync(harness, New, 3);

        Assert.That(Retire(harness, Old).Accepted, Is.True);
        await harness.UntilAsync(() => harness.Fleet.Names.Served.SequenceEqual([New]) && harness.Fleet.Names.Retiring.IsEmpty, "the old name is forgotten");
        Assert.That(harness.Domain.Records, Is.EqualTo([stranger]));
        Assert.That(harness.Fleet.Published, Has.Count.EqualTo(3));
        Assert.That(Retire(harness, New).Accepted, Is.False, "the configured name stays");
        Assert.That(Retire(harness, Old).Reason, Does.Contain("does not serve"));
    }

    [Test]
    public async Task An_old_zone_that_is_out_of_reach_is_named_and_holds_nothing_up()
    {
        await using var harness = new ReconcilerHarness();
        for (int i = 0; i < 1_000; i++)
        {
            harness.At(Old).ListFaults.Enqueue(new DomainFault(new DnsException(DnsFailure.NotFound, $"Cloudflare shows no zone of {Old}."), IsApplied: false));
        }

        harness.Log.AddHealthyNodes(3);
        harness.Log.ServeWithoutPrimary(Old, 3);
        harness.Log.Serve(New, 1);
        harness.StartNode(1, New).Lead(1);
        await UntilAsync(harness, New, 3);
        await harness.UntilAsync(() => harness.Fleet.Domain.Error == $"Cloudflare shows no zone of {Old}.", "the reason shows");
        harness.Log.Send(FleetBuilder.Judge(3, NodeHealth.Crashed, ControlState.Unreachable));
        await UntilAsync(harness, New, 2);

        harness.Log.Serve(New, 2);
        harness.Log.Serve(New, 3);
        Assert.That(Retire(harness, Old, leaveRecords: true).Accepted, Is.True);
        await harness.UntilAsync(() => harness.Fleet.Domain.Error.Length == 0, "the error is gone with the name");
    }

    [Test]
    public void A_server_that_has_crashed_does_not_hold_a_name_and_says_it_again_when_it_is_back()
    {
        var log = new FakeLog();
        log.AddHealthyNodes(3);
        log.ServeWithoutPrimary(New, 3);
        log.Serve(Old, 3);
        log.Send(FleetBuilder.Judge(3, NodeHealth.Crashed, ControlState.Unreachable));
        Assert.That(log.Send(new Command { RetireName = new RetireName { Name = Old } }).Accepted, Is.True);
        Assert.That(log.State.View.Fleet.Names.Configured.Keys, Is.EqualTo(["n1", "n2"]), "so n3 finds itself missing");
        log.Serve(Old, 3);
        Assert.That(log.State.View.Fleet.Names.Served, Is.EqualTo([New, Old]));
    }

    private static Task UntilAsync(ReconcilerHarness harness, string name, int count) =>
        harness.UntilAsync(
            () => harness.At(name).Addresses.SequenceEqual(Enumerable.Range(1, count).Select(FleetBuilder.Address)), $"{name} names {count} servers");

    private static CommandReply Retire(ReconcilerHarness harness, string name, bool leaveRecords = false) =>
        harness.Log.Send(new Command { RetireName = new RetireName { Name = name, LeaveRecords = leaveRecords } });
}
