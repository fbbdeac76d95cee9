using NexaLoak.Orchestrator.Features.Vpn.Paths;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Fleet.Vpn.Paths;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Xray.Links;
using NexaLoak.Orchestrator.Xray.Presets;
using NexaLoak.Tests.Orchestrator.Vpn.Rollouts;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Vpn.Paths;

/// <summary>What the status says about firewall rules.</summary>
[Parallelizable(ParallelScope.All)]
internal sealed class PathReviewTests
{
    private const string Chrome = " or the fingerprint chrome";

    [Test]
    public void No_single_rule_stops_the_default_preset_on_two_servers() => Assert.That(Notes(PathFleet.Of(servers: 2)), Is.Empty);

    [Test]
    public void One_server_has_one_address() =>
        Assert.That(Notes(PathFleet.Of(servers: 1)).Single(), Does.Contain("against the address of n1"));

    [Test]
    public void A_single_inbound_has_three_rules_and_a_standby_name_removes_one()
    {
        FleetData fleet = PathFleet.Of(servers: 2, PresetTemplates.Tls([]));
        FleetData withStandby = fleet with { Vpn = fleet.Vpn with { Names = [PathFleet.Domain, "other.test"] } };

        Assert.That(Notes(fleet).Single(), Does.Contain("against port 443 or the name vpn.test or all TCP traffic would"));
        Assert.That(Notes(fleet).Single(), Does.EndWith("Add reserves with 'nexaloak vpn paths add-reserves'."));
        Assert.That(Notes(withStandby).Single(), Does.Contain("against port 443 or all TCP traffic would"));
    }

    [Test]
    public void A_reserve_that_is_closed_everywhere_is_no_path()
    {
        FleetData fleet = With(PathFleet.Of(servers: 2), "n1", ServerPaths.None.WithClosed(["2087/udp"]));
        Assert.That(Notes(fleet).Single(), Does.StartWith("A firewall closes 2087/udp of n1,"));

        fleet = With(fleet, "n2", ServerPaths.None.WithClosed(["2087/udp"]));

        Assert.That(Notes(fleet)[0], Does.Contain("of n1 and n2"));
        Assert.That(Notes(fleet)[1], Is.EqualTo("One firewall rule against all TCP traffic would stop all users."));
    }

    [TestCase("reserve", 5u, ExpectedResult = "A censor appears to block port 443 or the name vpn.test" + Chrome)]
    [TestCase("tls-reserve", 5u, ExpectedResult = "A censor appears to block port 443" + Chrome)]
    [TestCase("hysteria2", 5u, ExpectedResult = "A censor appears to block port 443 or the name vpn.test" + Chrome + " or all TCP traffic")]
    [TestCase("reserve", 4u, ExpectedResult = null)]
    [TestCase("vision", 5u, ExpectedResult = null)]
    public string? Half_of_ten_users_on_a_reserve_show_a_block(string inbound, uint users)
    {
        var use = new ReportPathUse
        {
            Users = 5,
            Reserves =
            {
                new ReserveUse { Inbound = inbound, Users = users },
            },
        };
        FleetData fleet = With(PathFleet.Of(servers: 2), "n1", ServerPaths.None.WithUse(use));
        fleet = With(fleet, "n2", ServerPaths.None with { Users = 5 });

        return PathReview.BlockedPath(fleet, PathFleet.LinksOf(fleet))?.Headline;
    }

    [TestCase(2u, ExpectedResult = "A censor appears to block port 443" + Chrome)]
    [TestCase(9u, ExpectedResult = "A censor appears to block port 443 or the name vpn.test" + Chrome + " or all TCP traffic")]
    public string? A_rule_that_many_users_pass_is_not_suspected(uint overUdp)
    {
        ReserveUse[] reserves = [new() { Inbound = "tls-reserve", Users = 1 }, new() { Inbound = "hysteria2", Users = overUdp }];
        var use = new ReportPathUse { Users = overUdp + 1, Reserves = { reserves } };
        FleetData fleet = With(PathFleet.Of(servers: 1), "n1", ServerPaths.None.WithUse(use));

        return PathReview.BlockedPath(fleet, PathFleet.LinksOf(fleet))?.Headline;
    }

    [Test]
    public void Three_users_on_three_servers_are_not_reported_as_seven()
    {
        FleetData fleet = PathFleet.Of(servers: 3);
        foreach ((string server, uint moved, uint active) in new[] { ("n1", 1u, 2u), ("n2", 2u, 3u), ("n3", 1u, 2u) })
        {
            var reserve = new ReserveUse { Inbound = "reserve", Users = moved };
            fleet = With(fleet, server, ServerPaths.None.WithUse(new ReportPathUse { Users = active, Reserves = { reserve } }));
        }

        Assert.That(PathReview.BlockedPath(fleet, PathFleet.LinksOf(fleet))?.Doing, Does.StartWith("On n2, 2 of 3 active users connect"));
    }

    [TestCase("80/tcp", "", false, "Port 80/tcp is closed on n1")]
    [TestCase("80/tcp 81/tcp", "", true, "Port 80/tcp, 81/tcp is closed on n1")]
    [TestCase("80/tcp 81/tcp", "80/tcp 81/tcp", false, "Port 80/tcp, 81/tcp is closed on n1 and n2")]
    public void Closed_ordinary_ports_are_a_fault_if_only_another_server_has_a_path(string own, string other, bool isFault, string finding)
    {
        FleetData fleet = PathFleet.Of(servers: 2, PathFleet.Config("'port': 80", "'port': 81"));
        fleet = With(With(fleet, "n1", ServerPaths.None.WithClosed(own.Split(' '))), "n2", ServerPaths.None.WithClosed(other.Split(' ')));

        Assert.That(ClosedPaths.FaultOf(fleet, fleet.Nodes["n1"], PathFleet.LinksOf(fleet)) is not null, Is.EqualTo(isFault));
        Assert.That(ClosedPaths.Findings(fleet, PathFleet.LinksOf(fleet)).Single().Headline, Is.EqualTo(finding));
    }

    [TestCase(true, "2087/udp", "", ExpectedResult = null)]
    [TestCase(true, "2087/udp", "2087/udp", ExpectedResult = "open_udp_path")]
    [TestCase(false, "", "", ExpectedResult = "add_udp_path")]
    public string? A_freeze_needs_an_open_path_over_UDP(bool hasReserves, string first, string second)
    {
        FleetData fleet = PathFleet.Of(servers: 2, hasReserves ? null : PresetTemplates.Tls([]));
        fleet = With(With(fleet, "n1", ServerPaths.None.WithClosed([first])), "n2", ServerPaths.None.WithClosed([second]));

        return ClosedPaths.RemedyForUdp(fleet, PathFleet.LinksOf(fleet))?.Code;
    }

    [Test]
    public void A_path_through_a_CDN_is_untested() =>
        Assert.That(
            Notes(PathFleet.Of(servers: 2, PathFleet.Config("'port': 80, 'nexaloak': { 'paths': [{}, { 'address': 'cdn.test' }] }"))),
            Has.One.StartsWith("The paths through cdn.test are untested")
        );

    [TestCase("{}, { 'address': 'cdn.test' }", "All well")]
    [TestCase("{ 'address': 'vpn.test' }", "All well")]
    [TestCase("{ 'address': 'cdn.test' }", "2 of 2 servers serve, but no client path is tested")]
    public void All_is_well_only_with_a_tested_path(string paths, string headline)
    {
        FleetData fleet = PathFleet.Of(servers: 2, PathFleet.Config($"'port': 80, 'nexaloak': {{ 'paths': [{paths}] }}"));
        NodeView view = new PathStatus(new OfferedPaths(PathFleet.SetupOf)).AddToView(RolloutLog.LeaderView, fleet);

        Assert.That(Findings.Sum([], view, ServerReview.Fresh(fleet, view)).Headline, Does.StartWith(headline));
    }

    private static string[] Notes(FleetData fleet) =>
        [.. PathReview.Notes(fleet, PathFleet.LinksOf(fleet)).Select(advice => advice.Text.Text)];

    private static FleetData With(FleetData fleet, string server, ServerPaths paths) =>
        fleet with
        {
            Paths = fleet.Paths.SetItem(server, paths),
        };
}
