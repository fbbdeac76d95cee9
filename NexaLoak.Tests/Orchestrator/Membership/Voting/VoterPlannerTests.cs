using System.Collections.Immutable;
using Google.Protobuf;
using NexaLoak.Orchestrator.Features.Membership.Voting;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Membership;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Tests.Orchestrator.State;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Membership.Voting;

/// <summary>Who comes to vote, and who stops.</summary>
[Parallelizable(ParallelScope.All)]
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
public sealed class VoterPlannerTests
{
    private const long Now = FleetBuilder.Time;

    private static readonly VotingOptions Options = new();

    private readonly HashSet<string> _lost = [];

    [Test]
    public void A_fleet_that_grows_has_three_voters_and_five_once_it_can_spare_them()
    {
        Assert.That(Settle(Fleet(1, admitted: 1), [1]), Is.EqualTo(new ulong[] { 1 }));
        Assert.That(Settle(Fleet(2, admitted: 2), [1]), Is.EqualTo(new ulong[] { 1, 2 }));
        Assert.That(Settle(Fleet(6, admitted: 6), [1]), Has.Count.EqualTo(3));
        Assert.That(Settle(Fleet(7, admitted: 7), [1]), Has.Count.EqualTo(5));
        Assert.That(Settle(Fleet(250, admitted: 3), [1]), Has.Count.EqualTo(3));
    }

    [Test]
    public void A_spare_that_has_moved_behind_NAT_is_no_spare()
    {
        FleetData fleet = Fleet(4, admitted: 4);
        fleet = fleet with
        {
            Nodes = fleet.Nodes.SetItem("n2", fleet.Nodes["n2"] with { IsBehindNat = true }),
            Membership = fleet.Membership with { Voters = [1] },
        };
        Assert.That(Spares.Of(fleet).Select(node => node.Name), Is.EqualTo(["n3", "n4"]));
        Assert.That(Settle(fleet, [1]), Is.EqualTo(new ulong[] { 1, 3, 4 }));
    }

    [Test]
    public void Founders_keep_their_votes_however_many_they_are() =>
        Assert.That(Settle(Fleet(9, admitted: 9), [1, 2, 3, 4, 5, 6, 7, 8, 9]), Has.Count.EqualTo(9));

    [Test]
    public void Three_voters_are_lost_one_by_one_and_replaced_until_there_is_no_spare()
    {
        FleetData fleet = Fleet(6, admitted: 6);
        ImmutableSortedSet<ulong> voters = Settle(fleet, [1, 2, 3]);
        foreach (int lost in (int[])[1, 2, 3])
        {
            _lost.Add($"n{lost}");
            voters = Settle(fleet, voters);
            Assert.That(voters, Has.Count.EqualTo(3).And.No.Member((ulong)lost));
        }

        _lost.Add("n4");
        Assert.That(Settle(fleet, voters), Is.EqualTo(voters), "a lost voter without a spare keeps its vote: it may come back");
    }

    [Test]
    public void A_voter_that_an_operator_removes_goes_even_without_a_spare()
    {
        FleetData fleet = Fleet(3, admitted: 0);
        fleet = fleet with { Nodes = fleet.Nodes.SetItem("n2", fleet.Nodes["n2"] with { RemovalDueUnixMs = Now }) };
        Assert.That(Settle(fleet, [1, 2, 3]), Is.EqualTo(new ulong[] { 1, 3 }));
    }

    [Test]
    public void The_only_voter_gets_a_second_one_before_it_leaves()
    {
        FleetData fleet = Fleet(2, admitted: 2);
        fleet = fleet with { Nodes = fleet.Nodes.SetItem("n1", fleet.Nodes["n1"] with { RemovalDueUnixMs = Now }) };
        VoterChange? first = VoterPlanner.Next(fleet, [1], _ => TimeSpan.Zero, Now, Options);

        Assert.That(first, Is.EqualTo(new VoterChange(fleet.Nodes["n2"], Goes: null)), "a leader cannot remove itself");
        Assert.That(VoterPlanner.Next(fleet, [1, 2], _ => TimeSpan.Zero, Now, Options)?.Goes?.Name, Is.EqualTo("n1"));
    }

    [Test]
    public void Nothing_changes_while_too_few_are_heard()
    {
        _lost.UnionWith(["n1", "n2"]);
        Assert.That(Settle(Fleet(4, admitted: 4), [1, 2, 3]), Is.EqualTo(new ulong[] { 1, 2, 3 }));
    }

    [Test]
    public void Votes_are_spread_over_providers()
    {
        FleetData fleet = Fleet(5, admitted: 5);
        fleet = fleet with
        {
            Nodes = fleet.Nodes.SetItems(fleet.Nodes.Select(node => KeyValuePair.Create(
                node.Key, node.Value with { Profile = node.Value.Profile with { Provider = node.Value.RaftId <= 3 ? "a" : node.Value.RaftId == 4 ? "b" : "c" } }))),
        };
        Assert.That(Settle(fleet, [1]), Is.EqualTo(new ulong[] { 1, 4, 5 }));
    }

    [Test]
    public void When_all_voters_leave_the_one_with_the_state_key_goes_last([Values("n1", "n2")] string holder)
    {
        FleetData fleet = Fleet(2, admitted: 0);
        fleet = fleet with
        {
            Nodes = fleet.Nodes.SetItems(fleet.Nodes.ToDictionary(node => node.Key, node => node.Value with { RemovalDueUnixMs = Now })),
            Secrets = fleet.Secrets with
            {
                Secrets = fleet.Secrets.Secrets.Add("token", new(ByteString.Empty, "", Now)),
                Boxes = fleet.Secrets.Boxes.Add(holder, new(fleet.Nodes[holder].Profile.SealKey, ByteString.Empty)),
            },
        };
        Assert.That(Settle(fleet, [1, 2]), Is.EqualTo(new[] { fleet.Nodes[holder].RaftId }));
    }

    private ImmutableSortedSet<ulong> Settle(FleetData fleet, ImmutableSortedSet<ulong> voters)
    {
        fleet = fleet with
        {
            Nodes = fleet.Nodes.SetItems(_lost.Select(name => KeyValuePair.Create(name, fleet.Nodes[name] with { Control = ControlState.Unreachable }))),
        };
        while (VoterPlanner.Next(fleet, voters, node => _lost.Contains(node.Name) ? TimeSpan.FromHours(1) : TimeSpan.Zero, Now, Options) is { } change)
        {
            ImmutableSortedSet<ulong> next = change.Comes is null ? voters : voters.Add(change.Comes.RaftId);
            next = change.Goes is null ? next : next.Remove(change.Goes.RaftId);
            Assert.That(next, Is.Not.EqualTo(voters));
            voters = next;
        }

        return voters;
    }

    private static FleetData Fleet(int count, int admitted)
    {
        FleetData fleet = LargeFleet.Of(count);
        return fleet with
        {
            Nodes = fleet.Nodes.SetItems(fleet.Nodes.Select(node =>
                KeyValuePair.Create(node.Key, node.Value with { Profile = ServerProfile.None with { SealKey = ByteString.CopyFromUtf8("k") } }))),
            Membership = fleet.Membership with
            {
                Admissions = FleetMembership.None.Admissions.AddRange(
                    Enumerable.Range(1, admitted).Select(number => KeyValuePair.Create(LargeFleet.Name(number), new Admission("c", "r")))),
            },
        };
    }
}
