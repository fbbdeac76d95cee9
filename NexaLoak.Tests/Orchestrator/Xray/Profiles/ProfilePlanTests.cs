using System.Globalization;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Xray.Config;
using NexaLoak.Orchestrator.Xray.Links;
using NexaLoak.Orchestrator.Xray.Profiles;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Xray.Profiles;

/// <summary>Which entries and groups a profile has.</summary>
[Parallelizable(ParallelScope.All)]
public sealed class ProfilePlanTests
{
    [Test]
    public void Users_choose_between_auto_and_the_locations()
    {
        ClientServer[] servers = [Server(1, "NL"), Server(2, "DE"), Server(3, "NL"), Server(4, "")];
        string[] choices = ["auto", "DE", "NL"];

        Assert.That(Groups(servers), Is.EqualTo(["auto: n1 n2 n3", "DE: n2", "NL: n1 n3"]));
        Assert.That(XrayProfile.Of(servers, DirectSites.None).Select(config => (string?)config!["remarks"]), Is.EqualTo(choices));
        Assert.That(
            SingBoxProfile.Of(servers, DirectSites.None)["outbounds"]![0]!["outbounds"]!.AsArray().GetValues<string>(),
            Is.EqualTo(choices)
        );
        JsonNode clash = JsonNode.Parse(ClashProfile.Write(servers, DirectSites.None))!;
        Assert.That(clash["proxy-groups"]![0]!["proxies"]!.AsArray().GetValues<string>(), Is.EqualTo(choices));
    }

    [TestCase(true, "tls", 1, 15)]
    [TestCase(false, "reality", 2, 60)]
    public void Xray_fails_over_in_time_for_a_retry_while_another_member_hangs(bool isFast, string security, int rounds, int limit)
    {
        const int ProbeTimeout = 5;
        const int RetryAndResponse = 2;
        ClientServer[] servers = [.. DefaultEntries.Of(3).Where(server => server.Security == security)];
        JsonNode config = XrayProfile.Of(servers, DirectSites.None, isFast ? FailoverMode.Fast : FailoverMode.Economical)[0]!;
        int pause = int.Parse(config["observatory"]!["probeInterval"]!.GetValue<string>().TrimEnd('s'), CultureInfo.InvariantCulture);

        // The server fails just after its probe. That round waits for the member that hangs, and the next ones detect the failure.
        Assert.That(ProbeTimeout + (rounds * (pause + ProbeTimeout)) + RetryAndResponse, Is.LessThanOrEqualTo(limit));
    }

    [Test]
    public void A_large_fleet_is_probed_at_a_few_different_servers()
    {
        ClientServer[] servers =
        [
            .. Enumerable.Range(1, 50).Select(number => Server(number, "")).SelectMany(one => (ClientServer[])[one, AsXhttp(one)]),
        ];

        Assert.That(Groups(servers), Is.EqualTo(["auto: n1 n2 n3"]));
    }

    [Test]
    public void An_app_gets_no_entry_that_it_cannot_use_and_is_told_if_none_is_left()
    {
        ClientServer[] servers = [AsXhttp(Server(1, "")), Server(2, "") with { MinClientVersion = new Version(26, 3, 27) }];

        JsonObject profile = SingBoxProfile.Of(servers, DirectSites.None);

        SingBoxReader.Check(profile);
        Assert.That(profile.ToJsonString(), Does.Not.Contain("203.0.113.").And.Contain("No server supports this app"));
    }

    [Test]
    public void Titles_are_unique() =>
        Assert.That(
            Groups([Server(1, "") with { Title = "auto" }, Server(2, "DIRECT"), Server(3, "") with { Title = "n2" }]),
            Is.EqualTo(["auto: auto (2) n2 n2 (2)", "DIRECT (2): n2"])
        );

    [Test]
    public void A_long_direct_list_is_not_repeated_for_every_server()
    {
        var direct = new DirectSites([.. Enumerable.Range(0, DirectSites.MaxCount).Select(number => $"site-{number}.example")], []);

        Assert.That(
            XrayProfile.Of([.. Enumerable.Range(1, 100).Select(number => Server(number, $"{number}"))], direct),
            Has.Count.EqualTo(20)
        );
    }

    private static IEnumerable<string> Groups(ClientServer[] servers) =>
        ProfilePlan
            .For(ClientCore.Xray, servers, DirectSites.None, FailoverMode.Economical)
            .Groups.Select(group => $"{group.Name}: {string.Join(' ', group.Members.Select(member => member.Title))}");

    private static ClientServer AsXhttp(ClientServer server) => server with { Title = $"{server.Title}x", Network = "xhttp" };

    private static ClientServer Server(int number, string location) =>
        new()
        {
            Title = $"n{number}",
            Location = location,
            Protocol = "vless",
            Host = $"203.0.113.{number}",
            Port = 443,
            Id = "a",
            Security = "tls",
        };
}
