using System.Collections.Immutable;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Features.Containment;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Containment;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Tests.Simulation.Leaks;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Containment;

[Slow]
internal sealed class ContainmentTests
{
    [Test]
    public void The_mode_stays_off_while_it_cannot_keep_addresses_private()
    {
        using var fleet = new LeakFleet(seed: 1, users: 12, hidesDomain: false);
        fleet.Enable(usersPerServer: 3);
        Assert.That(fleet.Fleet.Containment.IsOn, Is.False);
        Assert.That(fleet.World.Timeline[^1].Text, Does.Contain("needs 6 exit nodes").And.Contain("--allow-domain"));

        fleet.Call(ContainmentOperations.Update, new() { ["enabled"] = true, ["allowDomain"] = true });
        Assert.That(fleet.Fleet.Containment.IsOn);
        Assert.That(FindingsAt(fleet.Fleet, fleet.World.UnixMs), Is.Empty);
        Assert.That(fleet.World.Violation, Is.Null);
    }

    [Test]
    [Long]
    public void No_server_gets_more_users_than_its_capacity()
    {
        using var fleet = new LeakFleet(seed: 1, users: 60);
        fleet.Enable(usersPerServer: 20);
        fleet.AddUsers(70);
        fleet.Run(TimeSpan.FromDays(1));
        string[][] held = [.. fleet.Fleet.Users.Users.Values.Select(fleet.AddressesOf)];
        IEnumerable<double> loads =
            from addresses in held
            from address in addresses
            group 1.0 / addresses.Length by address into shares
            select shares.Sum();

        Assert.That(loads, Has.All.AtMost(20));
        Assert.That(held.Count(addresses => addresses.Length == 0), Is.Positive.And.EqualTo(fleet.Fleet.Containment.WaitingUsers));
        var report = new SuspectReport(fleet.Fleet, fleet.World.UnixMs);
        Assert.That(report.Listed.Select(report.Describe), Has.All.Property(nameof(SuspectResponse.Waiting)).True);
        Assert.That(
            report.Listed,
            Is.EquivalentTo(fleet.Fleet.Users.Users.Values.Where(user => fleet.AddressesOf(user).Length == 0).Select(user => user.Number))
        );
        Assert.That(FindingsAt(fleet.Fleet, fleet.World.UnixMs).First().Headline, Does.Contain("needs 9 exit nodes"));
    }

    [Test]
    [Long]
    public void New_accounts_cannot_block_established_users_even_when_the_addresses_run_out()
    {
        using var fleet = new LeakFleet(seed: 1, users: 60);
        FleetUser[] established = [.. fleet.Fleet.Users.Users.Values];
        fleet.Call(ContainmentOperations.Update, new() { ["enabled"] = true, ["addressesPerDay"] = 2 });
        string[][] held = Array.ConvertAll(established, fleet.AddressesOf);
        fleet.Run(TimeSpan.FromDays(2));
        List<FleetUser> leakers = [];
        while (leakers.Count < 8)
        {
            leakers.Add(fleet.AddUsers(1));
            fleet.Run(TimeSpan.FromMinutes(1));
            Array.ForEach([.. leakers.SelectMany(fleet.AddressesOf).Where(fleet.World.GivesPages)], fleet.Block);
            fleet.Run(TimeSpan.FromMinutes(20));
        }

        Assert.That(held.Where(addresses => !addresses.Any(fleet.World.GivesPages)), Is.Empty);
        Assert.That(fleet.World.Censor.Banned, Has.Count.EqualTo(3 + 2), "All servers but the two reserved ones, and the new addresses.");
        Assert.That(
            FindingsAt(fleet.Fleet, fleet.World.UnixMs).Select(finding => $"{finding.Headline} {finding.Doing}"),
            Has.One.Contains("are used up").And.One.Contains("Cleared users are served first")
        );
    }

    [Test]
    public void An_operator_quarantines_releases_and_trusts_a_user()
    {
        using var fleet = new LeakFleet(seed: 1, users: 12);
        fleet.Enable();
        FleetUser user = fleet.Fleet.Users.Users["u3"];
        BlockOwn();
        Assert.That(Report(), Has.Property("Status").EqualTo("suspected").And.Property("Bans").Count.EqualTo(2));

        Rule("quarantine");
        string quarantine = fleet.AddressesOf(user).Single();
        string[][] others = [.. fleet.Fleet.Users.Users.Values.Where(other => other != user).Select(fleet.AddressesOf)];
        Assert.That(others, Has.None.Empty.And.None.Contains(quarantine));
        Assert.That(fleet.Fleet.Users.Users["u3"], Is.EqualTo(user));

        Assert.That(Report().Waiting, Is.False);
        BlockOwn();
        Assert.That(Report().Waiting, "The quarantine server is banned.");

        Rule("release");
        Assert.That(Report(), Has.Property("Status").EqualTo("cleared").And.Property("Bans").Empty);
        Assert.That(fleet.Fleet.Containment.QuarantineServer, Is.Empty);

        Assert.That(Report().ByOperator);
        BlockOwn();
        Assert.That(Report(), Has.Property("Status").EqualTo("suspected").And.Property("ByOperator").False);

        Rule("trust");
        BlockOwn();
        BlockOwn();
        Assert.That(Report(), Has.Property("Status").EqualTo("trusted").And.Property("Suspicion").Zero);

        SuspectResponse Report() => new SuspectReport(fleet.Fleet, fleet.World.UnixMs).Describe(user.Number);

        void BlockOwn()
        {
            Array.ForEach(fleet.AddressesOf(user), fleet.Block);
            fleet.Run(TimeSpan.FromMinutes(20));
        }

        void Rule(string action)
        {
            fleet.Call(ContainmentOperations.UpdateSuspect, new() { ["name"] = "U3", ["action"] = action });
            fleet.Run(TimeSpan.FromMinutes(1));
        }
    }

    [Test]
    public void The_quarantine_server_stays_the_same_and_its_user_learns_no_other()
    {
        using var fleet = new LeakFleet(seed: 1, users: 1);
        fleet.Enable();
        FleetUser mole = fleet.AddUsers(6);
        fleet.Run(TimeSpan.FromMinutes(1));
        fleet.Call(ContainmentOperations.UpdateSuspect, new() { ["name"] = mole.Name, ["action"] = "quarantine" });
        HashSet<string> servers = [];
        fleet.Run(TimeSpan.FromMinutes(10), afterStep: () => servers.Add(fleet.Fleet.Containment.QuarantineServer));

        Assert.That(servers, Has.Count.EqualTo(1));
        Assert.That(fleet.Fleet.Containment.Addresses.Values.Count(address => address.GivenTo(mole.Number) is not null), Is.AtMost(2));
    }

    [Test]
    public void A_user_who_is_unlikely_to_leak_does_not_wait_because_all_servers_are_at_risk()
    {
        using var fleet = new LeakFleet(seed: 1, users: 12);
        fleet.Enable();
        FleetUser user = fleet.AddUsers(1);
        FleetContainment known = fleet.Fleet.Containment;
        ulong[] moles = [.. fleet.Fleet.Users.ByNumber.Keys.Take(3)];
        GivenAddress leaked = GivenAddress.Unused with { Grants = [new Grant(moles[0], moles[^1] + 1, fleet.World.UnixMs)] };
        known = known
            .With(known.Addresses.Keys.Select(leaked.ToRecord))
            .With(moles.Select(mole => new RulingRecord { User = mole, Kind = RulingKind.QuarantinedByOperator }));
        FleetData before = fleet.Fleet with { Containment = known };

        FleetData after = ContainmentCommands.Revise(before, ContainmentPlanner.Plan(before, fleet.World.UnixMs)!).Fleet;

        Assert.That(ContainmentReview.IsWaiting(before, user.Number));
        Assert.That(ContainmentReview.IsWaiting(after, user.Number), Is.False);
    }

    [Test]
    [Long]
    public void A_ban_stays_evidence_while_a_new_server_is_tested_at_the_same_address()
    {
        using var fleet = new LeakFleet(seed: 1, users: 12);
        fleet.Enable();
        string banned = fleet.AddressesOf(fleet.Fleet.Users.Users["u0"])[0];
        fleet.Block(banned);
        fleet.Run(TimeSpan.FromMinutes(30));
        Assert.That(fleet.Fleet.Containment.At(banned).IsEvidence);
        FleetNode heir = ContainmentReview.PrivateServers(fleet.Fleet).First() with { Address = banned, Health = NodeHealth.Unknown };
        FleetData reused = fleet.Fleet with { Nodes = fleet.Fleet.Nodes.SetItem(heir.Name, heir) };

        ReviseContainment? plan = ContainmentPlanner.Plan(reused, fleet.World.UnixMs);

        Assert.That(plan?.Addresses.Select(change => change.Address) ?? [], Does.Not.Contain(banned));
    }

    [Test]
    [Long]
    public void A_ban_stays_evidence_when_the_censor_lifts_it_but_not_when_an_operator_clears_it([Values] bool isLifted)
    {
        using var fleet = new LeakFleet(seed: 1, users: 12);
        fleet.Call(ContainmentOperations.Update, new() { ["enabled"] = true, ["addressesPerDay"] = 1 });
        FleetUser user = fleet.Fleet.Users.Users["u3"];
        string[] blocked = fleet.AddressesOf(user);
        Array.ForEach(blocked, fleet.Block);
        fleet.Run(TimeSpan.FromMinutes(20));
        FleetNode banned = fleet.Fleet.Nodes.Values.Single(node => fleet.Fleet.Bans.IsStanding(node) && node.DrainedUnixMs == 0);

        if (isLifted)
        {
            fleet.World.Censor.Banned.Remove(banned.Address);
            fleet.World.Change();
        }
        else
        {
            fleet.Leader.Request(new Command { SettleBan = new SettleBan { Name = banned.Name } });
        }

        fleet.Run(TimeSpan.FromHours(3));
        Assert.That(fleet.AddressesOf(user), Does.Contain(banned.Address));
        Assert.That(
            new SuspectReport(fleet.Fleet, fleet.World.UnixMs).Describe(user.Number).Bans.Select(ban => ban.Address),
            Is.EquivalentTo(isLifted ? blocked : blocked.Except([banned.Address]))
        );
    }

    [Test]
    [Long]
    public void A_crash_is_no_evidence_and_its_users_get_another_server()
    {
        using var fleet = new LeakFleet(seed: 1, users: 12);
        fleet.Enable();
        FleetUser user = fleet.AddUsers(1);
        fleet.Run(TimeSpan.FromMinutes(1));
        fleet.World.At(fleet.AddressesOf(user).Single())!.Stop(isFinal: true);
        fleet.World.Change();
        fleet.Run(TimeSpan.FromHours(1));

        Assert.That(fleet.AddressesOf(user).Count(fleet.World.GivesPages), Is.EqualTo(1));
        Assert.That(new SuspectReport(fleet.Fleet, fleet.World.UnixMs).Listed, Is.Empty);
    }

    [Test]
    [Long]
    public void Blocked_public_servers_get_one_public_successor_at_a_time()
    {
        using var fleet = new LeakFleet(seed: 1, users: 12);
        fleet.Enable();
        fleet.Run(TimeSpan.FromMinutes(5));
        string[] given = [.. fleet.Fleet.Containment.Addresses.Keys];
        fleet.World.Records.ConvertAll(record => record.Address).ForEach(fleet.Block);
        List<Verdict> findings = [];
        fleet.Run(TimeSpan.FromHours(1), afterStep: () => findings.AddRange(FindingsAt(fleet.Fleet, fleet.World.UnixMs)));

        Assert.That(findings.Select(finding => finding.Headline), Has.Some.Contains("only through a tunnel"));
        Assert.That(FindingsAt(fleet.Fleet, fleet.World.UnixMs), Is.Empty);
        Assert.That(fleet.World.Records.Select(record => record.Address).Where(fleet.World.GivesPages), Has.One.Items);
        Assert.That(fleet.World.Records.Select(record => record.Address).Intersect(given), Is.Empty);
        Assert.That(new SuspectReport(fleet.Fleet, fleet.World.UnixMs).Listed, Is.Empty);
    }

    [Test]
    public void Grants_stay_sorted_and_never_overlap()
    {
        GivenAddress address = GivenAddress.Unused.With(Change((5, 8, 1), (1, 3, 1))).With(Change((3, 5, 1), (6, 10, 2), (20, 21, 2)));

        Assert.That(address.Grants, Is.EqualTo(new Grant[] { new(1, 8, 1), new(8, 10, 2), new(20, 21, 2) }));
        Assert.That(
            new ulong[] { 0, 1, 7, 8, 10, 20, 21 }.Select(address.GivenTo),
            Is.EqualTo(new long?[] { null, 1, 1, 2, null, 2, null })
        );

        static GivenAddressRecord Change(params (ulong First, ulong End, long Since)[] grants) =>
            new()
            {
                Grants =
                {
                    grants.Select(one => new GrantRecord
                    {
                        First = one.First,
                        End = one.End,
                        SinceUnixMs = one.Since,
                    }),
                },
            };
    }

    private static IEnumerable<Verdict> FindingsAt(FleetData fleet, long nowUnixMs) =>
        ContainmentReview.Findings(
            fleet,
            new NodeView
            {
                Name = "n1",
                Members = ImmutableSortedDictionary<ulong, string>.Empty,
                NowUnixMs = nowUnixMs,
            }
        );
}
