using NexaLoak.Orchestrator.Features.Bans;
using NexaLoak.Orchestrator.Fleet.Bans;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Tests.Orchestrator.State;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Bans;

/// <summary>What the fleet makes of what observers tell.</summary>
[Parallelizable(ParallelScope.All)]
public sealed class BanVerdictTests
{
    private static readonly string[] Three = ["a", "b", "c"];

    [Test]
    public void A_server_that_most_networks_do_not_reach_leaves_after_three_rounds_and_returns_after_five()
    {
        var fleet = new BannedFleet();
        fleet.Round(Three, 2);
        fleet.Round(Three, 2);
        Assert.That(fleet.Banned, Is.Empty);
        fleet.Round(Three, 2);
        Assert.That(fleet.Banned, Is.EqualTo([2]));
        Assert.That(fleet.Fleet.Server(fleet.Fleet.Nodes["n2"]).OutOfServiceReason, Is.EqualTo(UnassignReason.Banned));

        for (int good = 1; good <= 4; good++)
        {
            fleet.Round(Three);
            Assert.That(fleet.Banned, Is.EqualTo([2]), $"after {good} good rounds");
        }

        fleet.Round(Three);
        Assert.That(fleet.Banned, Is.Empty);
        Assert.That(fleet.Fleet.Incidents.TakeLast(2).Select(incident => incident.Kind), Is.EqualTo([IncidentKind.Banned, IncidentKind.Unbanned]));
        Assert.That(fleet.Fleet.Incidents[^2].Note, Is.EqualTo("out of reach from a, b and c: answers 0"));
    }

    [Test]
    public void Failed_tests_of_an_overloaded_server_count_only_once_the_overload_has_ended()
    {
        var fleet = new BannedFleet();
        foreach (bool isOverloaded in (bool[])[true, false])
        {
            fleet.State.Send(new Command { ReportOverload = new() { IsOverloaded = isOverloaded } }, 2);
            fleet.Round(Three, 2);
            fleet.Round(Three, 2);
            Assert.That(fleet.Banned, Is.Empty);
            fleet.Round(Three, 2);
            Assert.That(fleet.Banned, isOverloaded ? Is.Empty : Is.EqualTo([2]));
        }
    }

    [Test]
    public void A_server_without_contact_to_the_leader_is_tested_while_others_reach_its_port([Values] bool answers)
    {
        var fleet = new BannedFleet(servers: 2);
        fleet.State.Send(FleetBuilder.Judge(2, NodeHealth.Healthy, ControlState.Unreachable));
        fleet.State.Send(FleetBuilder.See(2, answers ? ServiceState.Up : ServiceState.Down));

        Assert.That(Diagnosis.IsTested(fleet.Fleet, fleet.Fleet.Nodes["n2"]), Is.EqualTo(answers));
    }

    [Test]
    public void One_liar_of_three_changes_nothing()
    {
        var fleet = new BannedFleet();
        for (int round = 0; round < 20; round++)
        {
            fleet.Round(["a"], 2);
            fleet.Tell("b", ReachClass.Dark);
            fleet.Tell("c", ReachClass.Dark);
            fleet.Judge();
        }

        Assert.That(fleet.BanOf(2), Is.Null);
        Assert.That(fleet.Fleet.Bans.Accusers(fleet.Fleet.Nodes["n2"]), Is.EqualTo(["a"]), "it is shown all the same");
    }

    [Test]
    public void A_single_observer_is_enough_after_five_rounds()
    {
        var fleet = new BannedFleet();
        for (int round = 1; round <= 5; round++)
        {
            Assert.That(fleet.Banned, Is.Empty, $"before round {round}");
            fleet.Round(["a"], 2);
        }

        Assert.That(fleet.Banned, Is.EqualTo([2]));
    }

    [Test]
    public void A_network_that_reaches_nobody_accuses_nobody()
    {
        var fleet = new BannedFleet();
        for (int round = 0; round < 20; round++)
        {
            fleet.Round(Three, 1, 2, 3, 4, 5);
        }

        Assert.That(fleet.Fleet.Bans.Bans, Is.Empty);
        Assert.That(fleet.Fleet.Bans.Observers.Values, Has.All.Property("BlindSinceUnixMs").Positive);
    }

    [Test]
    public void Many_bans_at_once_stand_beside_a_server_that_is_reached_and_an_operator_can_overrule_them()
    {
        var fleet = new BannedFleet(10);
        for (int round = 0; round < 20; round++)
        {
            fleet.Round(Three, 1, 2, 3, 4, 5, 6, 7, 8, 9);
        }

        Assert.That(fleet.Banned, Is.EquivalentTo(Enumerable.Range(1, 9)));

        fleet.State.Send(new Command { SettleBan = new SettleBan { Name = "n9", IsBanned = true } });
        fleet.State.Send(new Command { SettleBan = new SettleBan { Name = "n8" } });
        fleet.Round(Three, 1, 2, 3, 4, 5, 6, 7, 8, 9);
        Assert.That(fleet.Banned, Does.Contain(9));
        Assert.That(fleet.BanOf(8), Is.Null, "those who were wrong are not believed until they have reached it");
    }

    [Test]
    public void The_last_servers_stay_whatever_is_said()
    {
        var fleet = new BannedFleet(2);
        for (int round = 0; round < 20; round++)
        {
            fleet.Round(Three, 1);
        }

        Assert.That(fleet.Banned, Is.EqualTo([1]), "the other is reached");
        for (int round = 0; round < 20; round++)
        {
            fleet.Round(Three, 2);
        }

        // The first one is reached again only after five rounds, and until then there is nobody else.
        Assert.That(fleet.Banned.Count(), Is.EqualTo(1));
    }

    [Test]
    public void A_round_that_two_leaders_tell_of_counts_once()
    {
        var fleet = new BannedFleet();
        for (int time = 0; time < 5; time++)
        {
            Assert.That(fleet.State.Send(fleet.Report("a", ReachClass.Dark, 7, 2), 1, 1).Accepted, Is.True);
            Assert.That(fleet.State.Send(fleet.Report("a", ReachClass.Dark, 6, 2), 2, 2).Accepted, Is.True);
        }

        Assert.That(fleet.Fleet.Bans.Observers["a"].Servers["n2"].BadRounds, Is.EqualTo(1));
    }

    [Test]
    public void Silence_and_nonsense_neither_accuse_nor_acquit()
    {
        var fleet = new BannedFleet();
        fleet.Round(Three, 2);
        fleet.Round(Three, 2);
        for (ulong round = 10; round < 20; round++)
        {
            fleet.State.Send(fleet.Report("a", ReachClass.Unknown, round, 2));
        }

        Assert.That(fleet.Fleet.Bans.Observers["a"].Servers["n2"].BadRounds, Is.EqualTo(2));
    }

    [Test]
    public void A_listed_country_that_is_cut_off_whole_is_enough()
    {
        var fleet = new BannedFleet { Rules = new BanRules { Countries = ["xx"] } };
        for (ulong round = 1; round <= 5; round++)
        {
            fleet.State.Send(fleet.Report("a", ReachClass.Frozen, round, 2));
            foreach (string abroad in (string[])["d", "e", "f"])
            {
                Command report = fleet.Report(abroad, ReachClass.Frozen, round);
                report.ReportReach.Country = "YY";
                fleet.State.Send(report);
            }

            fleet.Judge();
        }

        Assert.That(fleet.BanOf(2), Has.Property("Class").EqualTo(ReachClass.Frozen).And.Property("State").EqualTo(BanState.Standing));
    }

    [Test]
    public void A_connection_that_opens_does_not_contradict_a_transfer_that_freezes()
    {
        var fleet = new BannedFleet();
        for (ulong round = 1; round <= 5; round++)
        {
            foreach (string shallow in (string[])["a", "b", "c"])
            {
                Command opens = fleet.Report(shallow, ReachClass.Unknown, round);
                (opens.ReportReach.Network, opens.ReportReach.Source) = ("AS1", "url");
                fleet.State.Send(opens);
            }

            Command freezes = fleet.Report("d", ReachClass.Frozen, round, 2);
            (freezes.ReportReach.Network, freezes.ReportReach.Source) = ("AS1", "probe");
            fleet.State.Send(freezes);
            fleet.Judge();
        }

        Assert.That(fleet.BanOf(2), Has.Property("Class").EqualTo(ReachClass.Frozen));
    }

    [Test]
    public void With_another_address_a_server_is_not_banned()
    {
        var fleet = new BannedFleet();
        for (int round = 0; round < 3; round++)
        {
            fleet.Round(Three, 2);
        }

        Command moved = FleetBuilder.Register(2);
        moved.RegisterNode.Address = "10.0.9.9";
        fleet.State.Send(moved, 2);
        Assert.That(fleet.BanOf(2), Is.Null);
    }

    [Test]
    public void An_operator_may_know_what_no_observer_sees()
    {
        var fleet = new BannedFleet();
        fleet.State.Send(new Command { SettleBan = new SettleBan { Name = "n3", IsBanned = true } });
        for (int round = 0; round < 10; round++)
        {
            fleet.Round(Three);
        }

        Assert.That(fleet.Banned, Is.EqualTo([3]));
        fleet.State.Send(new Command { SettleBan = new SettleBan { Name = "n3" } });
        Assert.That(fleet.Banned, Is.Empty);
    }
}
