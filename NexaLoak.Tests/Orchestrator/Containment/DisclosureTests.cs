using System.Buffers.Text;
using System.Diagnostics;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Google.Protobuf;
using NexaLoak.Orchestrator.Compatibility.ApiV1;
using NexaLoak.Orchestrator.Compatibility.Marzban;
using NexaLoak.Orchestrator.Features;
using NexaLoak.Orchestrator.Features.Containment;
using NexaLoak.Orchestrator.Features.Countries;
using NexaLoak.Orchestrator.Features.Edge;
using NexaLoak.Orchestrator.Features.Subscriptions;
using NexaLoak.Orchestrator.Features.Users;
using NexaLoak.Orchestrator.Features.Vpn;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Containment;
using NexaLoak.Orchestrator.Fleet.Membership;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Fleet.Relays;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Xray.Config;
using NexaLoak.Orchestrator.Xray.Presets;
using NexaLoak.Orchestrator.Xray.Server;
using NexaLoak.Tests.Orchestrator.Users;
using NexaLoak.Tests.Simulation.Fleet;
using NexaLoak.Tests.Simulation.Leaks;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Containment;

/// <summary>Searches the whole output of each route for servers' addresses.</summary>
[Slow]
internal sealed partial class DisclosureTests
{
    [Test]
    public void Each_route_shows_a_user_only_the_own_addresses()
    {
        using var fleet = new LeakFleet(seed: 1, users: 12);
        FleetUser[] users = [.. fleet.Fleet.Users.Users.Values];
        AddIpv6AndRelays(fleet);
        Assert.That(AddressesIn(Fetch(fleet, users[0], "links")), Has.Count.EqualTo(16), "Without the mode, a user learns all.");

        fleet.Enable();
        foreach (FleetUser user in users)
        {
            string[] own =
            [
                .. fleet.Fleet.Containment.Addresses.Where(one => one.Value.GivenTo(user.Number) is not null).Select(one => one.Key),
            ];
            Assert.That(own, Has.Length.EqualTo(2));
            foreach (string form in (string[])["", "links", "sing-box", "clash", "xray"])
            {
                Assert.That(AddressesIn(Fetch(fleet, user, form)), Is.EquivalentTo(own), form);
            }

            Assert.That(Fetch(fleet, user, "links"), Does.Not.Contain($"@{World.FirstDomain}").And.Not.Contain($"sni={World.FirstDomain}"));
            Assert.That(AddressesIn(Fetch(fleet, user, "assign")), Has.Count.EqualTo(1).And.SubsetOf(own));
            Assert.That(AddressesIn(Fetch(fleet, user, "outline")), Is.SubsetOf(own));

            // Shop bots, chat bots and webhooks pass these on.
            NodeProcess voter = fleet.Leader;
            string links = JsonSerializer.Serialize(voter.Get<UserService>().Get(user.Name), UserOperations.Get.ResponseType!);
            JsonObject marzban = new MarzbanUserWriter(voter.Services, fleet.Fleet).Write(user, fleet.World.UnixMs);
            Assert.That(links + marzban.ToJsonString(), Does.Contain("vless://"));
            Assert.That(AddressesIn(links + marzban.ToJsonString()), Is.Empty);
        }
    }

    [Test]
    public void A_user_with_fewer_than_two_private_servers_can_fail_over_to_a_public_one()
    {
        using var fleet = new LeakFleet(seed: 1, users: 12);
        fleet.Enable();
        FleetUser added = fleet.AddUsers(1);
        AssertTwoServers(added, privateServers: 0);
        fleet.Run(TimeSpan.FromMinutes(1));
        AssertTwoServers(added, privateServers: 1);

        FleetUser suspect = fleet.Fleet.Users.Users["u3"];
        Array.ForEach(fleet.AddressesOf(suspect), fleet.Block);
        fleet.Run(TimeSpan.FromMinutes(20));
        AssertTwoServers(suspect, privateServers: 1);

        void AssertTwoServers(FleetUser user, int privateServers)
        {
            fleet.World.Log.Exchange();
            string[] own = fleet.AddressesOf(user);
            Assert.That(own, Has.Length.EqualTo(privateServers));
            foreach (string form in (string[])["links", "sing-box", "clash", "xray"])
            {
                HashSet<string> listed = AddressesIn(Fetch(fleet, user, form));
                Assert.That(listed.Count(fleet.World.GivesPages), Is.EqualTo(2), form);
                Assert.That(listed.Except(fleet.World.Log.Voters.Select(voter => voter.Addresses[0])), Is.EquivalentTo(own), form);
            }
        }
    }

    [Test]
    public void Only_public_servers_are_published_until_the_mode_is_switched_off()
    {
        using var fleet = new LeakFleet(seed: 1, users: 12);
        string[] voters = [.. fleet.World.Log.Voters.Select(voter => voter.Addresses[0])];
        fleet.Enable();
        fleet.Run(TimeSpan.FromMinutes(5));
        Assert.That(fleet.World.Records.Select(record => record.Address), Is.EquivalentTo(voters));

        Assert.That(
            CountryText.Describe(CountryMapping.ToResponse(fleet.Fleet, "", 0) with { Country = "de", Name = "de.test" }, fleet.Fleet),
            Does.StartWith("de.test publishes own1, own2 and own3. Leak containment keeps ")
        );

        // The TXT record lists the voters.
        Assert.That(fleet.Fleet.ReachableVoters.Where(node => Disclosure.IsPrivate(fleet.Fleet, node)), Is.Empty);
        Assert.That(AddressesIn(string.Join(' ', EdgeTable.Empty.Follow(fleet.Fleet).Places.Values)), Is.EquivalentTo(voters));

        FleetNode entry = fleet.Fleet.Nodes.Values.First(node => Disclosure.IsPrivate(fleet.Fleet, node)) with { IsEntry = true };
        FleetData onEntry = Extract.For(fleet.Fleet with { Nodes = fleet.Fleet.Nodes.SetItem(entry.Name, entry) }, entry.Name);
        Assert.That(onEntry.Nodes.Values.Select(node => node.Address), Is.EquivalentTo(voters.Append(entry.Address)));

        // No new address is published, not even for a moment.
        string banned = fleet.AddressesOf(fleet.Fleet.Users.Users["u0"])[0];
        fleet.Block(banned);
        fleet.Run(TimeSpan.FromHours(1), afterStep: () => Assert.That(fleet.World.Records, Has.Count.EqualTo(voters.Length)));
        Assert.That(fleet.Fleet.NodeByAddress(banned), Is.Null);

        fleet.Call(ContainmentOperations.Update, new() { ["enabled"] = false });
        fleet.Run(TimeSpan.FromMinutes(5));
        Assert.That(fleet.World.Records, Has.Count.EqualTo(8));
        Assert.That(fleet.AddressesOf(fleet.Fleet.Users.Users["u0"]), Has.Length.EqualTo(8));
        Assert.That(fleet.Fleet.Containment.ToRecord(), Is.Null);
    }

    [Test]
    public void A_private_server_hides_the_site_that_shows_the_certificate()
    {
        using var fleet = new LeakFleet(seed: 1, users: 2);
        Server exit = fleet.World.Servers.First(server => !fleet.World.Log.Voters.Contains(server));
        Assert.That(SiteOn(exit), Is.EqualTo((new SiteOptions(2053, "", "", ""), false)));

        fleet.Enable();
        Assert.That(SiteOn(exit), Is.EqualTo((new SiteOptions(2053, "127.0.0.1", "", ""), true)));
        Assert.That(Extract.For(fleet.Fleet, exit.Name).Containment.Addresses, Is.Empty);

        (SiteOptions Options, bool IsHidden) SiteOn(Server server)
        {
            VpnConfigurator configurator = server.Process!.Get<VpnConfigurator>();
            FleetData own = Extract.For(fleet.Fleet, server.Name);
            var document = OperatorDocument.Parse($$"""{ "nexaloak": { "site": { "port": 2053 } }, {{own.Vpn.Text[1..]}}""", "it");
            SiteSettings site = SiteSettings.In(configurator.Merge(document, [], own, EngineKind.Xray))!;
            return (site.Options, site.Shared!.IsHidden);
        }
    }

    [Test]
    public void A_private_server_neither_serves_nor_lists_Hysteria2([Values] bool allowsDomain)
    {
        using var fleet = new LeakFleet(seed: 1, users: 2);
        Server exit = fleet.World.Servers.First(server => !fleet.World.Log.Voters.Contains(server));
        FleetUser user = fleet.Fleet.Users.Users["u0"];
        JsonNode config = JsonNode.Parse(fleet.Fleet.Vpn.Text)!;
        config["inbounds"]!.AsArray().Add(JsonNode.Parse(HysteriaInbound.Of("\"port\": 443", certificate: "/etc/site.pem")));
        string text = config.ToJsonString();
        Assert.That(Uses(exit), Is.EqualTo((true, true)));

        fleet.Enable();
        Assert.That(ContainmentReview.ShownDomain(fleet.Fleet, text), Is.Null);
        fleet.Call(ContainmentOperations.Update, new() { ["allowDomain"] = allowsDomain });

        Assert.That(fleet.Fleet.Containment.AllowsDomain, Is.EqualTo(allowsDomain));
        Assert.That(Uses(exit), Is.EqualTo((false, false)));
        Assert.That(Uses(fleet.World.Log.Voters[0]), Is.EqualTo((true, true)));

        (bool Serves, bool IsListed) Uses(Server server)
        {
            FleetData state = fleet.Fleet with { Vpn = fleet.Fleet.Vpn with { Text = text } };
            FleetData own = server == exit ? Extract.For(state, server.Name) : state;
            string engine = server.Process!.Get<VpnConfigurator>().Merge(OperatorDocument.Parse(text, "it"), [], own, EngineKind.Xray);
            var templates = new ServerTemplates(fleet.Leader.Get<VpnConfigurator>(), World.FirstDomain, TimeProvider.System);
            string[] protocols = [.. templates.For(state, state.Nodes[server.Name], user).Select(entry => entry.Protocol)];
            Assert.That(protocols, Does.Contain("vless"));
            return (engine.Contains("hysteria", StringComparison.Ordinal), protocols.Contains("hysteria"));
        }
    }

    [Test]
    public void A_config_that_shows_the_domain_is_refused_until_the_operator_allows_that()
    {
        using var fleet = new LeakFleet(seed: 1, users: 2);
        fleet.Enable();
        string hidden = fleet.Fleet.LatestDocument.Text;
        SetTls();
        Assert.That(fleet.World.Timeline[^1].Text, Does.Contain("is refused").And.Contain("--allow-domain"));
        Assert.That(fleet.Fleet.LatestDocument.Text, Is.EqualTo(hidden));

        fleet.Call(ContainmentOperations.Update, new() { ["allowDomain"] = true });
        SetTls();
        Assert.That(fleet.Fleet.LatestDocument.Text, Is.Not.EqualTo(hidden));

        void SetTls() => fleet.Call(VpnOperations.SetTemplate, new() { ["content"] = PresetTemplates.Tls([]), ["force"] = true });
    }

    [Test]
    [Nightly]
    public void Subscriptions_of_100000_users_are_at_most_a_fifth_slower()
    {
        using var fleet = new LeakFleet(seed: 1, users: 1_000);
        fleet.AddUsers(99_000);
        FleetView off = fleet.World.Log.State.View;
        fleet.Enable();
        FleetView on = fleet.World.Log.State.View;

        // Far more grants than a month of bans leaves.
        IEnumerable<GivenAddressRecord> grants = Enumerable
            .Range(0, 5)
            .Select(index => new GivenAddressRecord
            {
                Address = on.Fleet.Containment.Addresses.Keys.ElementAt(index),
                Grants =
                {
                    Enumerable
                        .Range(0, 2_000)
                        .Select(n => (ulong)((n * 50) + (index * 10)))
                        .Select(first => new GrantRecord { First = first, End = first + 20 }),
                },
            });
        FleetContainment divided = (on.Fleet.Containment with { Addresses = FleetContainment.None.Addresses }).With(grants);
        on = new FleetView(on.AppliedIndex, on.Fleet with { Containment = divided });
        FleetUser[] users = [.. on.Fleet.Users.Users.Values.Where(user => user.Number % 50 == 15)];

        // The first rounds include compilation.
        double[] ratios = [.. Enumerable.Range(0, 14).Select(_ => Microseconds(on) / Microseconds(off)).ToArray()[5..].Order()];
        double median = ratios[ratios.Length / 2];
        TestContext.Out.WriteLine($"With the mode, a subscription takes {median:F2} ({ratios[0]:F2} to {ratios[^1]:F2}) times as long.");
        Assert.That(median, Is.AtMost(1.2));

        double Microseconds(FleetView view)
        {
            Internals.ViewOf(fleet.World.Log.Leader!.Replica) = view;
            ISubscriptions desk = fleet.Leader.Get<ISubscriptions>();
            long begun = Stopwatch.GetTimestamp();
            Array.ForEach(users, user => desk.FindAsync(new SubscriptionQuery(user.SubscriptionToken), CancellationToken.None).Finish());
            return Stopwatch.GetElapsedTime(begun).TotalMicroseconds / users.Length;
        }
    }

    // Each server gets an IPv6 address, and a relay through each other one.
    private static void AddIpv6AndRelays(LeakFleet fleet)
    {
        FleetNode[] nodes = [.. fleet.Fleet.Nodes.Values];
        IEnumerable<Relay> relays =
            from exit in nodes
            from entry in nodes
            where entry != exit
            select new Relay
            {
                Number = (100 * exit.RaftId) + entry.RaftId,
                Entry = entry.Name,
                Exit = exit.Name,
                EntryAddress = entry.Address,
                ExitAddress = exit.Address,
                Ports = [new RelayPort(exit.ServicePort, 20_000 + (int)exit.RaftId)],
                Secret = ByteString.Empty,
                State = RelayState.Open,
                SinceUnixMs = 1,
            };
        FleetView view = fleet.World.Log.State.View;
        FleetData changed = view.Fleet with
        {
            Ipv6 = view.Fleet.Ipv6.AddRange(nodes.Select(node => KeyValuePair.Create(node.Name, $"2001:db8::{node.RaftId}"))),
            Relays = FleetRelays.None with
            {
                Relays = FleetRelays.None.Relays.AddRange(relays.Select(one => KeyValuePair.Create(one.Number, one))),
            },
        };
        Internals.ViewOf(fleet.World.Log.State) = new FleetView(view.AppliedIndex, changed);
        fleet.World.Log.Exchange();
    }

    private static string Fetch(LeakFleet fleet, FleetUser user, string form)
    {
        var query = new SubscriptionQuery(user.SubscriptionToken)
        {
            Form = form,
            Accept = "text/html",
            MayNeedIpv6 = true,
        };
        Task<Subscription?> request = fleet.Leader.Get<ISubscriptions>().FindAsync(query, CancellationToken.None);
        request.Finish();
        string body = request.Result!.Body;
        return string.Join(
            '\n',
            request.Result.Headers.Values.Append(Base64.IsValid(body) ? Encoding.UTF8.GetString(Convert.FromBase64String(body)) : body)
        );
    }

    private static HashSet<string> AddressesIn(string text) => [.. ServerAddress().Matches(text).Select(match => match.Value)];

    [GeneratedRegex(@"11\.\d+\.\d+\.[1-9]\d*|2001:db8::\d+")]
    private static partial Regex ServerAddress();
}
