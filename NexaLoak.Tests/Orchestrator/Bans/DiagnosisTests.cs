using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Features.Bans;
using NexaLoak.Orchestrator.Features.Provisioning;
using NexaLoak.Orchestrator.Features.Users;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Bans;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Fleet.Membership.Versions;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Fleet.Provisioning;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Tests.Orchestrator.State;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Bans;

/// <summary>Causes and remedies. A round is written as one letter for each server: reached (.), dark, frozen, name or port.</summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
[Parallelizable(ParallelScope.All)]
public sealed class DiagnosisTests
{
    // n1 and n2 share a /24.
    private static readonly string[] Addresses = ["11.1.0.1", "11.1.0.2", "11.3.0.1", "11.4.0.1", "11.5.0.1"];

    private FleetData _fleet = LargeFleet.Of(4) with { AgreedKinds = CommandKinds.Known };
    private long _now = FleetBuilder.Time;

    public DiagnosisTests()
    {
        _fleet.Nodes.Values.ToList().ForEach(node => Change(node with { Address = Addresses[node.RaftId - 1] }));
        _fleet = _fleet with { Machines = _fleet.Machines with { Limits = new MachineLimits(10, 10, 10, 100_000) } };
        Rounds("....");
    }

    private IEnumerable<string> Standing => _fleet.Nodes.Values.Where(_fleet.Bans.IsStanding).Select(node => node.Name);

    private string Alerts =>
        string.Join(
            '\n',
            BanFindings
                .Of(_fleet, _now)
                .Concat(ObserverFindings.Of(_fleet, _now))
                .Where(finding => finding.Level == VerdictLevel.NeedsYou)
                .Select(finding => $"{finding.Headline}. {finding.You}")
        );

    [TestCase("D...", "Address None None None")]
    [TestCase("DD..", "Range Range None None")]
    [TestCase("D.D.", "Address None Address None")]
    [TestCase("DF..", "Address Freeze None None")]
    [TestCase("FFFF", "Freeze Freeze Freeze Freeze")]
    [TestCase("NNNN", "Name Name Name Name")]
    [TestCase(".NNN", "None Name Name Name")]
    [TestCase("..N.", "None None Address None")]
    [TestCase(".DPP", "None Port Port Port")]
    [TestCase("DDPP", "Port Port Port Port")]
    [TestCase("..P.", "None None Address None")]
    public void A_failure_is_compared_with_the_other_servers(string round, string causes)
    {
        Rounds(round);
        Assert.That(
            string.Join(' ', Diagnosis.Of(_fleet, _now).Single().Servers.Values.Select(result => result.Cause)),
            Is.EqualTo(causes)
        );
    }

    [TestCase("DDDD", nameof(ReachClass.Dark), "an internet shutdown")]
    [TestCase("...D", nameof(ReachClass.Dark), "an internet shutdown")]
    [TestCase(".DDD", nameof(ReachClass.Unknown), "bans confirm")]
    [TestCase("NNNN", nameof(ReachClass.Ok), "a blocked name (SNI). Switch to another domain name with 'nexaloak dns use NAME'")]
    [TestCase("PPPP", nameof(ReachClass.Dark), "a blocked port")]
    public void What_no_new_address_repairs_bans_nothing_and_is_named(string round, string control, string alert)
    {
        Rounds(round, Enum.Parse<ReachClass>(control));
        Assert.That(_fleet.Bans.Bans, Is.Empty);
        Assert.That(Alerts, Does.Contain(alert));
        Assert.That(ProblemsOfUser(), Does.Contain("Observers report a block in AS1."));
        Rounds("....");
        Assert.That(Alerts, Is.Empty);
        Assert.That(ProblemsOfUser(), Has.None.Contains("block"));
    }

    [TestCase("", "..D.", true)]
    [TestCase("", ".DDD", false)]
    [TestCase("de", ".DDD", true)]
    [TestCase("ir", "..DD", false)]
    public void A_control_that_never_answers_does_not_hide_a_ban(string firstCountry, string round, bool isOpen)
    {
        Change(_fleet.Nodes["n1"] with { Profile = _fleet.Nodes["n1"].Profile with { Country = firstCountry } });
        Rounds(round, ReachClass.Dark, "AS2");
        Assert.That(Diagnosis.Of(_fleet, _now)[1].Outage, Is.EqualTo(isOpen ? BlockCause.None : BlockCause.Shutdown));
    }

    [Test]
    public void One_failed_round_after_a_blocked_name_bans_nothing()
    {
        Rounds("NNNN");
        Rounds("..D.", count: 1);
        Assert.That(_fleet.Bans.Bans, Is.Empty);
        Rounds("..D.");
        Assert.That(Standing, Is.EqualTo(["n3"]));
    }

    [TestCase("DPPP", "D...", "Address None None None")]
    [TestCase("FFFF", "DPPP", "Port Port Port Port")]
    [TestCase("DD..", ".D..", "None Address None None")]
    public void Three_rounds_after_one_block_gives_way_to_another_its_cause_is_found(string before, string after, string causes)
    {
        Rounds(before);
        Rounds(after, count: 3);
        IEnumerable<BlockCause> found = Diagnosis
            .Of(_fleet, _now)
            .Single()
            .Servers.Values.Select(result => result.Reach.BadRounds > 0 ? result.Cause : BlockCause.None);
        Assert.That(string.Join(' ', found), Is.EqualTo(causes));
    }

    [Test]
    public void Held_bans_stand_once_any_address_is_reached([Values] bool isEntry)
    {
        _fleet = _fleet with { Machines = FleetMachines.None };
        Change(_fleet.Nodes["n4"] with { IsEntry = isEntry });
        Rounds("DDDD");
        Assert.That(_fleet.Bans.Bans.Values.Select(ban => ban.HeldBecause).Distinct(), Is.EqualTo(["no other server is available."]));
        Rounds("DDD.");
        Assert.That(Standing, Is.EqualTo(["n1", "n2", "n3"]));
    }

    [Test]
    public void No_network_loses_the_last_server_that_it_reaches()
    {
        _fleet = _fleet with { Machines = FleetMachines.None };
        for (int round = 0; round < 5; round++)
        {
            Rounds("...D", network: "AS2", count: 1);
            Rounds("DDD.", count: 1);
        }

        Assert.That(Standing, Is.EqualTo(["n1", "n2"]));
        Assert.That(_fleet.Bans.Bans["n3"].HeldBecause, Is.EqualTo("users in AS2 reach no other server."));
    }

    [Test]
    public void A_control_that_failed_while_servers_answered_is_reported_and_shows_no_shutdown()
    {
        Rounds("....", ReachClass.Dark);
        Assert.That(InterferenceFindings.Of(_fleet, _now).Single().Headline, Is.EqualTo("No control target answers in AS1 (IR)"));

        Rounds("DDDD", ReachClass.Dark);

        Assert.That(Alerts, Does.Contain("The cause is unknown").And.Contain("bans confirm"));
    }

    [Test]
    public void Controls_that_the_censor_blocks_later_hide_no_ban()
    {
        Rounds("D...");
        Rounds("D...", ReachClass.Dark);
        Rounds("..D.", ReachClass.Dark);
        Assert.That(_fleet.Bans.Bans.Keys, Is.EqualTo(["n3"]));
    }

    [Test]
    public void When_all_addresses_are_blocked_one_new_address_is_proven_before_the_rest_move([Values] bool helps)
    {
        Rounds("DDDD");
        _now += TimeSpan.MillisecondsPerHour / 2;
        Rounds("DDDD");
        Assert.That(Standing, Is.EqualTo(["n1"]));
        Assert.That(MachinePlanner.Needs(_fleet, CloudPlan.None, _now).Single().Replaces, Is.EqualTo("n1"));
        Assert.That(Alerts, Is.Empty);

        FleetNode fresh = LargeFleet.Of(5).Nodes["n5"] with { Address = Addresses[4], RegisteredUnixMs = _now };
        Change(fresh);
        Rounds(helps ? "DDDD." : "DDDDD");
        Assert.That(Standing.Count(), Is.EqualTo(helps ? 4 : 1));
    }

    [Test]
    public void Without_a_provider_a_blocked_fleet_keeps_its_DNS_and_names_the_commands()
    {
        _fleet = _fleet with { Machines = FleetMachines.None };
        Rounds("DDDD");
        Assert.That(Standing, Is.Empty);
        Assert.That(Alerts, Does.Contain("bans confirm").And.Contain("The cause is a blocked address").And.Contain("join-token"));
    }

    [Test]
    public void A_network_with_few_users_that_reaches_no_server_is_reported()
    {
        _fleet = _fleet with { Machines = FleetMachines.None };
        Rounds("....", network: "AS2");
        Rounds("....", network: "AS3");
        Rounds("DDDD");
        Assert.That(_fleet.Bans.Bans, Is.Empty);
        Assert.That(Alerts, Does.Contain("Users in AS1 cannot connect because of a blocked address."));
    }

    [Test]
    public void A_server_that_is_blocked_for_few_users_is_reported_until_the_operator_accepts_it()
    {
        Rounds("....", network: "AS2");
        Rounds("....", network: "AS3");
        Rounds("..D.");
        Assert.That(_fleet.Bans.Bans, Is.Empty);
        Assert.That(Alerts, Does.StartWith("Users in AS1 cannot reach n3. The cause is a blocked address."));

        _fleet = BanCommands.Settle(_fleet, new SettleBan { Name = "n3" }, new CommandOrigin(1, 1, _now)).Fleet;
        Rounds("..D.");
        Assert.That(Alerts, Is.Empty);
        Assert.That(BanTable.Of(_fleet, DateTimeOffset.UnixEpoch), Does.Contain("AS1 (IR): blocked, but dismissed by an operator"));
    }

    [Test]
    public void A_ban_that_was_cleared_by_mistake_and_confirmed_again_ends_with_its_block()
    {
        Rounds("..D.");
        foreach (bool isBanned in (bool[])[false, true])
        {
            _fleet = BanCommands.Settle(_fleet, new SettleBan { Name = "n3", IsBanned = isBanned }, new CommandOrigin(1, 1, _now)).Fleet;
        }

        Assert.That(Standing, Is.EqualTo(["n3"]));
        Rounds("....");
        Assert.That(Standing, Is.Empty);
    }

    [Test]
    public void A_ban_that_no_observer_reports_is_said_to_last_until_it_is_cleared()
    {
        _fleet = BanCommands.Settle(_fleet, new SettleBan { Name = "n3", IsBanned = true }, new CommandOrigin(1, 1, _now)).Fleet;
        Assert.That(BanFindings.Of(_fleet, _now).Single().Doing, Does.StartWith("No observer reports this ban, so it lasts until you"));
    }

    [Test]
    public void A_replacement_in_progress_needs_no_operator()
    {
        Rounds("..D.");
        var order = new OrderMachine
        {
            Id = new string('a', 16),
            Cloud = "one",
            Region = "a",
            Replaces = "n3",
        };
        _fleet = MachineCommands.Order(_fleet, order, new CommandOrigin(1, 1, _now)).Fleet;
        Assert.That(_fleet.Machines.Machines, Has.Count.EqualTo(1));
        Assert.That(Alerts, Is.Empty);
    }

    [Test]
    public void Silence_lifts_no_ban_and_a_silent_probe_is_reported()
    {
        _fleet = _fleet with
        {
            Bans = _fleet.Bans with { Probes = _fleet.Bans.Probes.Add("AS1", new(Google.Protobuf.ByteString.Empty, "AS1", "IR")) },
        };
        Rounds("..D.");
        Assert.That(Alerts, Is.Empty);

        _now += 3 * TimeSpan.MillisecondsPerDay;
        Rounds("....", network: "AS2");
        Assert.That(Standing, Is.EqualTo(["n3"]));
        Assert.That(Alerts, Does.StartWith("n3 is banned: out of reach from AS1 (overdue).").And.Contain("\nThe probe AS1 is silent."));

        Rounds("....");
        Assert.That(Standing, Is.Empty);
        Assert.That(Alerts, Is.Empty);
    }

    [Test]
    public void A_silent_probe_that_a_ban_does_not_rest_on_does_not_lift_it()
    {
        Rounds("NNNN", network: "AS2");
        _now += 2 * TimeSpan.MillisecondsPerHour;
        Rounds("....", network: "AS3");
        Rounds("..D.");
        Assert.That(Standing, Is.EqualTo(["n3"]));
        Assert.That(BanJudge.Judge(_fleet, new BanRules(), _now), Is.Empty);
    }

    [Test]
    public void A_blocked_range_is_avoided_until_the_block_ends()
    {
        Rounds("DD..");
        Assert.That(InsideCheck.BlockedNeighborOf(_fleet, "11.1.0.9", _now), Is.EqualTo(Addresses[0]));
        Rounds("....");
        Assert.That(_fleet.Machines.Burned, Is.Empty);
    }

    [Test]
    public void The_range_of_a_deleted_server_is_tested_again_if_there_is_an_observer()
    {
        _fleet = MachineCommands.Burn(_fleet, "gone", "11.9.0.1", _now);
        Assert.That(InsideCheck.BlockedNeighborOf(_fleet, "11.9.0.2", _now), Is.Null);
        Assert.That(InsideCheck.BlockedNeighborOf(_fleet with { Bans = FleetBans.None }, "11.9.0.2", _now), Is.EqualTo("11.9.0.1"));
    }

    [Test]
    public void Before_an_upgrade_is_finished_bans_work_and_nothing_new_is_stored()
    {
        _fleet = _fleet with
        {
            AgreedKinds = [.. CommandKinds.Known.Where(kind => kind < (uint)Command.KindOneofCase.DiagnoseBan)],
            Bans = FleetBans.None,
        };
        Rounds("DD..");
        Assert.That(Standing, Is.EqualTo(["n1", "n2"]));
        Assert.That(BanJudge.Judge(_fleet, new BanRules(), _now), Is.Empty);
        Assert.That(_fleet.Bans.Bans.Values.Select(ban => ban.Diagnosed), Has.All.EqualTo(BlockCause.None));
        Assert.That(_fleet.Bans.Observers.Values.Single().HasReachedControl, Is.False);
    }

    [Test]
    public void The_manual_has_the_table_of_the_code()
    {
        string[] page = File.ReadAllLines(Path.Combine(Repository.Root, "docs", "concepts", "ban-detection.md"));
        IEnumerable<string> rows =
            from line in page.SkipWhile(line => !line.StartsWith("| cause |", StringComparison.Ordinal))
                .Skip(2)
                .TakeWhile(line => line.Length > 0)
            let cells = line.Split('|', StringSplitOptions.TrimEntries)
            select $"{cells[1]}: {cells[3]}, {cells[4]}";
        IEnumerable<string> remedies =
            from cause in Enum.GetValues<BlockCause>().Skip(1)
            let remedy = Remedy.For(cause)
            let action = remedy.MovesAddress ? "moves or replaces"
            : remedy.Replaces ? "replaces"
            : remedy.Bans ? "bans"
            : "alerts"
            select $"{remedy.Cause}: {remedy.Name}, {action}";
        Assert.That(rows, Is.EquivalentTo(remedies));
    }

    private string[] ProblemsOfUser()
    {
        var user = new UserResponse("anna", null, "active", true, default, null, null, [], null, null, 0, 0, null, null, null, null, "");
        return [.. UserDiagnosis.Of(user, _fleet, _now).Select(problem => problem.Text)];
    }

    private void Change(FleetNode node) => _fleet = _fleet with { Nodes = _fleet.Nodes.SetItem(node.Name, node) };

    private void Rounds(string results, ReachClass control = ReachClass.Ok, string network = "AS1", int count = 5)
    {
        ReachSight[] sights =
        [
            .. results.Select(
                (letter, index) =>
                    new ReachSight
                    {
                        Node = $"n{index + 1}",
                        Address = Addresses[index],
                        Reach = letter switch
                        {
                            'D' => ReachClass.Dark,
                            'F' => ReachClass.Frozen,
                            'N' => ReachClass.Name,
                            'P' => ReachClass.Port,
                            _ => ReachClass.Ok,
                        },
                    }
            ),
        ];
        for (int round = 0; round < count; round++)
        {
            var origin = new CommandOrigin(1, 1, _now += 1_000);
            var report = new ReportReach
            {
                Observer = ProbeCommands.ObserverOf(network),
                Source = Observer.Probe,
                Network = network,
                Country = "IR",
                Round = (ulong)_now / 1_000,
                Sights = { sights },
            };
            _fleet = BanCommands.Report(_fleet, OutsideCheck.Complete(_fleet, report, sights, control), origin).Fleet;
            _fleet = BanJudge
                .Judge(_fleet, new BanRules(), _now)
                .Aggregate(_fleet, (fleet, ban) => BanCommands.Judge(fleet, ban, origin).Fleet);
        }
    }
}
