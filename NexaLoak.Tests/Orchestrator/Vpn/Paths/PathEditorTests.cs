using System.Text.Json.Nodes;
using NexaLoak.Orchestrator;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Features.Vpn.Impact;
using NexaLoak.Orchestrator.Features.Vpn.Keys;
using NexaLoak.Orchestrator.Features.Vpn.Paths;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Xray.Links;
using NexaLoak.Orchestrator.Xray.Presets;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Vpn.Paths;

/// <summary>Adding and removing paths and reserves.</summary>
[Parallelizable(ParallelScope.All)]
internal sealed class PathEditorTests
{
    private static readonly AccessSetup Preset = PathFleet.SetupOf(PathFleet.Of(1));

    [TestCase(null, "allowed.test", null, "vision")]
    [TestCase("xhttp", "allowed.test", null, "xhttp")]
    [TestCase(null, null, "safari", "vision tls")]
    public void A_path_is_added_once_and_changes_no_link(string? inbound, string? name, string? fingerprint, string expected)
    {
        var request = new PathRequest(inbound, name, fingerprint);
        AccessSetup added = With(PathEditor.Add(Preset, request));

        Assert.That(OfferedPaths.Of(added).Where(link => link.Number == 2).Select(link => link.Inbound), Is.EqualTo(expected.Split(' ')));
        Assert.That(Links(added), Is.SupersetOf(Links(Preset)).And.Unique);
        Assert.That(PathEditor.Add(added, request).ToJsonString(), Is.EqualTo(added.Template));
        AccessSetup removed = expected.Split(' ').Aggregate(added, (setup, tag) => With(PathEditor.Remove(setup, IdOf(added, tag, 2))));
        Assert.That(Links(removed), Is.EqualTo(Links(Preset)));
    }

    [TestCase(null, null, null, "differs in nothing")]
    [TestCase("other", "a.test", null, "No inbound for users has the name 'other'")]
    [TestCase(null, "https://a.test", null, "serverName: this value is invalid")]
    [TestCase(null, "192.0.2.80", null, "An SNI cannot be an address")]
    [TestCase(null, "2001:db8::1", null, "An SNI cannot be an address")]
    [TestCase(null, "${unknown}", null, "A placeholder")]
    [TestCase(null, null, "chrome", "already has a path with these settings")]
    [TestCase("hysteria2", null, "safari", "The inbound hysteria2 cannot have this path")]
    public void A_mistake_is_named(string? inbound, string? name, string? fingerprint, string expected) =>
        Assert.That(
            () => PathEditor.Add(Preset, new(inbound, name, fingerprint)),
            Throws.TypeOf<OperatorException>().With.Message.Contains(expected)
        );

    [TestCase("192.0.2.300", 443, "address:")]
    [TestCase("192.0.2", 443, "address:")]
    [TestCase("127.0.0.1", 443, "address:")]
    [TestCase("localhost", 443, "address:")]
    [TestCase(null, 443, "The inbound vision already has")]
    [TestCase("cdn.test", 0, "port:")]
    [TestCase("cdn.test", 65_536, "port:")]
    public void A_mistyped_proxy_is_named(string? address, int port, string expected) =>
        Assert.That(
            () => PathEditor.Add(Preset, new(Address: address, Port: port)),
            Throws.TypeOf<OperatorException>().With.Message.StartsWith(expected)
        );

    [TestCase("Proxy.test. ", "proxy.test")]
    [TestCase("192.0.2.7", "192.0.2.7")]
    [TestCase("2001:db8::7", "2001:db8::7")]
    public void Every_field_reaches_the_link_as_people_type_it(string address, string host)
    {
        var request = new PathRequest("vision", "Пример.рф", "Safari ", "100-200, 10", address, 8443, "Spare", Reserve: false);

        var link = OfferedPaths.Of(With(PathEditor.Add(Preset, request))).Single(one => one.Number == 2).Server!;

        Assert.That(
            (link.ServerName, link.Fingerprint, link.Fragment?.Delay, link.Host, link.Port, link.Source.Title, link.IsReserve),
            Is.EqualTo(("xn--e1afmkfd.xn--p1ai", "safari", "10", host, 8443, "Spare", false))
        );
    }

    [Test]
    public void An_outdated_list_never_removes_another_path()
    {
        AccessSetup listed = WithNames("a.test", "b.test", "c.test");

        AccessSetup first = With(PathEditor.Remove(listed, IdOf(listed, "vision", 2)));
        AccessSetup second = With(PathEditor.Remove(first, IdOf(listed, "vision", 3)));

        Assert.That(Links(second), Is.EqualTo(Links(WithNames("c.test"))));
        Assert.That(() => PathEditor.Remove(second, IdOf(listed, "vision", 2)), Throws.Exception.With.Message.StartsWith("No path has"));
    }

    [Test]
    public void The_preview_of_a_removal_names_only_that_path()
    {
        AccessSetup before = WithNames("a.test", "b.test") with
        {
            Users = FleetUsers.None.Set(
                new FleetUser
                {
                    Name = "u",
                    Number = 1,
                    Id = $"{Guid.Empty}",
                }
            ),
        };
        AccessSetup after = before with { Template = WithNames("b.test").Template };

        Assert.That(
            ImpactCalculator.Compare(before, after, nowUnixMs: 2 * TimeSpan.MillisecondsPerDay)!.Reasons.Single(),
            Does.Match(@"^The links of one path of vision \(.*SNI a\.test.*\) stop working: it is removed")
        );
    }

    [Test]
    public void Each_new_path_is_named_by_the_ID_that_removes_it()
    {
        JsonObject changed = PathEditor.Add(Preset, new(Fingerprint: "safari"));

        string[] ids = [.. AddedPathText.Of(PathEditor.Added(Preset, changed)).Select(line => line.Split(' ')[^1].TrimEnd('\'', '.'))];

        Assert.That(ids, Has.Length.EqualTo(2));
        Assert.That(Links(ids.Aggregate(With(changed), (setup, id) => With(PathEditor.Remove(setup, new(id))))), Is.EqualTo(Links(Preset)));
    }

    [TestCase("allowed.test", "192.0.2.9", "vision")]
    [TestCase("cdn.test", "cdn.test", "vision tls")]
    public void An_address_does_not_give_ordinary_TLS_a_foreign_SNI(string name, string address, string inbounds) =>
        Assert.That(Added(new(ServerName: name, Address: address)).Select(link => link.Inbound), Is.EqualTo(inbounds.Split(' ')));

    [Test]
    public void The_result_names_the_apps_that_get_nothing_and_a_port_that_needs_a_proxy()
    {
        Assert.That(AddedPathText.Of(Added(new(ServerName: "a.test"))), Has.One.StartsWith("sing-box apps do not get it"));
        Assert.That(AddedPathText.Of(Added(new(Port: 8443))), Has.One.Contains("add-reserves --port 8443"));
    }

    [TestCase(true, true, true)]
    [TestCase(true, false, false)]
    [TestCase(false, true, false)]
    public void Only_a_stable_path_with_users_is_given_out(bool isStable, bool hasUser, bool expected)
    {
        AccessSetup added = WithNames("a.test");
        FleetUsers users = hasUser
            ? FleetUsers.None.Set(
                new FleetUser
                {
                    Name = "u",
                    Number = 1,
                    Id = $"{Guid.Empty}",
                }
            )
            : FleetUsers.None;
        AccessSetup stable = (isStable ? added : Preset) with { Users = users };

        Assert.That(PathEditor.IsGivenOut(stable, IdOf(added, "vision", 2).Id, nowUnixMs: 0), Is.EqualTo(expected));
    }

    [Test]
    public void An_inbound_keeps_its_last_path() =>
        Assert.That(
            () => PathEditor.Remove(Preset, IdOf(Preset, "vision", 1)),
            Throws.TypeOf<OperatorException>().With.Message.Contains("only path")
        );

    [TestCase("${user}", "")]
    [TestCase("${user:paid}", "paid")]
    public void Reserves_are_added_for_the_same_users_and_change_no_link_or_URL(string users, string group)
    {
        JsonObject root = JsonNode.Parse(PresetTemplates.Tls([]).Replace("${user}", users, StringComparison.Ordinal))!.AsObject();
        root["inbounds"]![0]!["tag"] = "hysteria2";
        AccessSetup before = With(root);

        AddedReserves.AddTo(root, RealityOptions.From([]), 8443, 443);

        OfferedLink[] links = OfferedPaths.Of(With(root));
        Assert.That(Links(With(root))[0], Is.EqualTo(Links(before).Single()));
        Assert.That(links.Select(link => link.Server!.PortName), Is.EqualTo(["443/tcp", "8443/tcp", "8443/tcp", "8443/udp"]));
        Assert.That(links.Select(link => link.Inbound), Is.Unique);
        Assert.That(links.Select(link => link.Group), Is.All.EqualTo(group));
        Assert.That(AccessOffer.Of(With(root))!.SubscriptionPorts[0], Is.EqualTo(443));
        Assert.That(PathReview.SharedRules(links, before.Names), Is.Null);
    }

    [Test]
    public void Reserves_move_to_another_port_together([Values(2087, 3000)] int port) =>
        Assert.That(
            Links(With(AddedReserves.Move(PathEditor.Parse(Preset), port, 443))),
            Is.EqualTo(Links(Preset).Select(link => link.Replace(":2087", $":{port}", StringComparison.Ordinal)))
        );

    [Test]
    public void A_preset_that_is_applied_again_keeps_moved_or_added_reserves()
    {
        JsonObject moved = AddedReserves.Move(PathEditor.Parse(Preset), 8443, 443);
        JsonObject added = JsonNode.Parse(PresetTemplates.Tls([]))!.AsObject();
        AddedReserves.AddTo(added, RealityOptions.From([]), 8443, 443);

        string reality = PresetTemplates.Reality(moved, RealityOptions.From(moved) with { HasReserves = true }, 443);

        Assert.That(Links(Preset with { Template = reality }), Is.EqualTo(Links(With(moved))));
        Assert.That(Links(Preset with { Template = PresetTemplates.Tls(added) }), Is.EqualTo(Links(With(added))));
        Assert.That(Links(Preset with { Template = PresetTemplates.Tls(moved) }), Has.Length.EqualTo(1));
    }

    [Test]
    public void A_fragment_also_goes_to_ordinary_TLS_where_sing_box_may_use_REALITY()
    {
        AccessSetup allowed = Preset with
        {
            Template = PresetTemplates.Reality([], RealityOptions.From([]).WithOlderClients("allow"), 443),
        };

        OfferedLink[] added = PathEditor.Added(allowed, PathEditor.Add(allowed, new(Fragment: "100-200,10-20")));

        Assert.That(added.Select(link => link.Inbound), Is.EqualTo(["vision", "tls"]));
    }

    [TestCase("'port': 2087", "Port 2087")]
    [TestCase("'port': 80, 'nexaloak': { 'public': { 'port': 2087 } }", "Port 2087")]
    public void Reserves_take_nothing_from_another_inbound(string fields, string expected) =>
        Assert.That(
            () => AddedReserves.AddTo(JsonNode.Parse(PathFleet.Config(fields))!.AsObject(), RealityOptions.From([]), 2087, 443),
            Throws.TypeOf<OperatorException>().With.Message.Contains(expected)
        );

    private static OfferedLink[] Added(PathRequest request) => PathEditor.Added(Preset, PathEditor.Add(Preset, request));

    private static PathRemovalRequest IdOf(AccessSetup setup, string inbound, int number) =>
        new(OfferedPaths.Of(setup).Single(link => (link.Inbound, link.Number) == (inbound, number)).Path.ToId());

    private static AccessSetup WithNames(params string[] names) =>
        names.Aggregate(Preset, (setup, name) => With(PathEditor.Add(setup, new(ServerName: name))));

    private static AccessSetup With(JsonObject config) => Preset with { Template = config.ToJsonString() };

    private static string[] Links(AccessSetup setup) => [.. OfferedPaths.Of(setup).Select(link => ClientLinks.Of(link.Server!))];
}
