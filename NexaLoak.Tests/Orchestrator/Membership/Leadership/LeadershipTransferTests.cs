using NexaLoak.Orchestrator.Protos;
using NexaLoak.Tests.Orchestrator.State;
using NUnit.Framework;
using Raft.Core.Node;

namespace NexaLoak.Tests.Orchestrator.Membership.Leadership;

/// <summary>Leadership moves to a voter that can use more providers, and nowhere else.</summary>
[Parallelizable(ParallelScope.All)]
public sealed class LeadershipTransferTests
{
    [TestCase(ProbingVoters.Dns, "the DNS provider")]
    [TestCase(ProbingVoters.Cloud, "the cloud provider one")]
    public async Task A_leader_that_alone_fails_transfers_and_the_alert_names_the_cause(string provider, string name)
    {
        await using var fleet = new ProbingVoters { Fails = (voter, called) => voter == 1 && called == provider };
        await fleet.UntilAsync(() => fleet.Leaders.Length == 2 && fleet.Alerts.Length > 0, "another voter leads, and there is an alert");
        Assert.That(fleet.Alerts, Is.EqualTo($"n1 cannot use {name}. Check the network and the token on n1: No route to host."));

        fleet.Fails = (_, _) => false;
        await fleet.UntilAsync(() => fleet.Fleet.ProviderAccess.Voters.IsEmpty, "the results are cleared");
        Assert.That(fleet.Leaders, Is.EqualTo([1, 2]));
    }

    [Test]
    public async Task Leadership_goes_straight_to_the_only_voter_that_works_also_after_a_new_election()
    {
        await using var fleet = new ProbingVoters { Fails = (voter, _) => voter != 3 };
        await fleet.UntilAsync(() => fleet.Leaders.Length == 2, "another voter leads");
        await fleet.PassAsync(minutes: 1);
        fleet.Elect(1);
        await fleet.UntilAsync(() => fleet.Leaders.Length == 4, "another voter leads again");
        Assert.That(fleet.Leaders, Is.EqualTo([1, 3, 1, 3]));
    }

    [Test]
    public async Task An_outage_for_all_moves_nothing_while_it_lasts_or_when_it_ends()
    {
        await using var fleet = new ProbingVoters { Fails = (_, provider) => provider == ProbingVoters.Dns };
        await fleet.UntilAsync(() => fleet.Alerts.StartsWith("No voter", StringComparison.Ordinal), "there is an alert");
        Assert.That(fleet.Alerts, Does.Contain("can use the DNS provider").And.EndWith("No route to host."));
        await fleet.PassAsync(minutes: 5);

        // The followers are the first to see the end.
        bool isOver = false;
        fleet.Fails = (voter, provider) => provider == ProbingVoters.Dns && voter == 1 && !(isOver |= HasFollowerSucceeded());
        await fleet.UntilAsync(() => fleet.Fleet.ProviderAccess.Voters.IsEmpty, "the results are cleared");
        Assert.That(fleet.Leaders, Is.EqualTo([1]));

        bool HasFollowerSucceeded() =>
            fleet.Fleet.ProviderAccess.Voters.Values.Any(checks => checks.Any(check => check is { Provider: "dns", IsFailure: false }));
    }

    [Test]
    public async Task DNS_counts_more_than_a_cloud_and_leadership_does_not_come_back()
    {
        await using var fleet = new ProbingVoters { Fails = (voter, provider) => (voter == 1) == (provider == ProbingVoters.Dns) };
        await fleet.UntilAsync(() => fleet.Leaders.Length == 2, "another voter leads");
        await fleet.PassAsync(minutes: 5);
        Assert.That(fleet.Leaders, Has.Length.EqualTo(2));
    }

    [Test]
    public async Task A_cloud_that_hangs_does_not_delay_the_transfer_for_DNS()
    {
        await using var fleet = new ProbingVoters { Hanging = ProbingVoters.Cloud, Fails = (voter, _) => voter == 1 };
        await fleet.UntilAsync(() => fleet.Leaders.Length == 2, "another voter leads");
    }

    [Test]
    [Long]
    public async Task A_failure_that_follows_the_leader_causes_ever_fewer_transfers()
    {
        await using var fleet = new ProbingVoters();
        fleet.Fails = (voter, _) => voter == fleet.Leaders[^1];
        await fleet.PassAsync(minutes: 20);
        Assert.That(fleet.Leaders, Has.Length.InRange(2, 10), "each voter transfers at most three times in the first half hour");
    }

    [Test]
    public async Task A_voter_that_is_leaving_or_unreachable_does_not_take_over()
    {
        await using var fleet = new ProbingVoters();
        fleet.Log.Send(
            new Command
            {
                RemoveNode = new RemoveNode { Name = "n2", DueUnixMs = FleetBuilder.Time },
            }
        );
        fleet.Log.Send(FleetBuilder.Judge(3, NodeHealth.Healthy, ControlState.Unreachable));
        fleet.Fails = (voter, _) => voter == 1;
        await fleet.PassAsync(minutes: 2);
        Assert.That(fleet.Leaders, Is.EqualTo([1]));
    }

    [Test]
    public async Task A_transfer_that_fails_is_retried()
    {
        await using var fleet = new ProbingVoters();
        FakeRaft leader = fleet.Log.Leader!;
        var transfer = leader.OnTransfer;
        leader.OnTransfer = _ =>
        {
            leader.OnTransfer = transfer;
            throw new LeadershipTransferException("It did not catch up.");
        };
        fleet.Fails = (voter, _) => voter == 1;
        await fleet.UntilAsync(() => fleet.Leaders.Length == 2, "another voter leads");
    }

    [Test]
    public async Task Nothing_is_probed_or_written_without_a_failure_or_before_the_upgrade_is_finished([Values] bool isUpgradeFinished)
    {
        await using var fleet = new ProbingVoters(isUpgradeFinished) { Fails = (voter, _) => !isUpgradeFinished && voter == 1 };
        ulong index = fleet.Log.LastIndex;
        await fleet.PassAsync(minutes: 2);
        Assert.That((fleet.Probes, fleet.Log.LastIndex, fleet.Leaders.Length), Is.EqualTo((0, index, 1)));
    }
}
