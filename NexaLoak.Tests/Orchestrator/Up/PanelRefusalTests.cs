using System.Net;
using System.Text;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator;
using NexaLoak.Orchestrator.Compatibility.Panels.Files;
using NexaLoak.Orchestrator.Up.Panels;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Up;

/// <summary>A takeover passes over the customers whom the panel refuses.</summary>
[Parallelizable(ParallelScope.All)]
internal sealed class PanelRefusalTests
{
    private const string AnnasId = "5f1c8a52";
    private const string AnnasToken = "k3v9x2m7q1w8e5rt";
    private const string BensId = "b82d47e6";
    private const string BensToken = "p6d4h8s2z7n1c5yu";

    private static readonly string[] Refusals =
    [
        .. "302 403 404 429 500 503".Split(' '),
        .. "empty page profile placeholder reset timeout".Split(' '),
    ];

    [Test]
    public async Task A_customer_without_a_hardware_limit_is_found_among_many_with_one()
    {
        using var panel = new SamplePanel(PanelSearch.Xui, $"{Customers(200)} UPDATE clients SET limit_hwid = 1 WHERE email != 'c200';");

        (_, _, PanelReview review) = await panel.ReadAsync();

        Assert.That(review.Losses, Is.Empty);
        Assert.That(review.Probes.Select(probe => probe.Link), Has.One.EndsWith("/token200"));
        Assert.That(panel.Subscriptions.Asked.Count(name => name != "c200"), Is.EqualTo(1));
        Assert.That(panel.Subscriptions.Slots, Is.Empty);
    }

    [Test]
    public async Task A_hardware_limit_for_everybody_is_a_loss_and_saved_links_are_still_tested()
    {
        using var panel = new SamplePanel(PanelSearch.Xui, "UPDATE clients SET limit_hwid = 2;");

        (_, PanelConversion conversion, PanelReview review) = await panel.ReadAsync();

        Assert.That(review.Losses, Has.One.Items.And.One.Contains("hardware ID").And.One.Contains("lift the hardware limit"));
        Assert.That(review.Probes.Select(probe => probe.Link), Has.One.Contains("=reality").And.One.Contains("=ws"));
        Assert.That(review.Kept, Has.One.EqualTo("the subscription URLs at https://panel.example.com:2096/sub/"));
        Assert.That(review.Notes, Has.None.Contains("No sampled subscription"));
        Assert.That(FormatOf("Happ", conversion), Is.EqualTo("links"));
        Assert.That(panel.Subscriptions.Slots, Is.Empty);
    }

    [Test]
    public async Task An_inbound_whose_customers_all_have_a_hardware_limit_is_a_loss()
    {
        using var panel = new SamplePanel(
            PanelSearch.Xui,
            "UPDATE clients SET limit_hwid = 2 WHERE email = 'anna'; DELETE FROM client_inbounds WHERE client_id = 2 AND inbound_id = 2;"
        );

        (_, _, PanelReview review) = await panel.ReadAsync();

        Assert.That(review.Losses, Has.One.Items.And.One.Contains("links to in-8443-tcp").And.One.Contains("of anna. After the takeover"));
    }

    [Test]
    public async Task A_hardware_limit_of_another_client_of_the_same_subscription_is_recognized()
    {
        using var panel = new SamplePanel(
            PanelSearch.Xui,
            $"UPDATE clients SET sub_id = '{AnnasToken}'; UPDATE clients SET limit_hwid = 2 WHERE email = 'ben';"
        );

        Assert.That((await panel.ReadAsync()).Review.Losses, Has.One.Contains("hardware ID"));
    }

    [Test]
    public async Task One_refused_customer_is_named_and_another_is_tested(
        [Values(PanelSearch.Xui, PanelSearch.Marzban)] string kind,
        [ValueSource(nameof(Refusals))] string refusal
    )
    {
        using var panel = new SamplePanel(kind);
        panel.Subscriptions.Override = (name, _) => name == "anna" ? Refuse(refusal) : null;

        (_, _, PanelReview review) = await panel.ReadAsync();

        Assert.That(review.Losses, Is.Empty);
        Assert.That(review.Notes, Has.One.StartsWith("The links of anna are not compared"));
        Assert.That(review.Probes.Select(probe => probe.Link), Has.Some.Contains(BensId).And.None.Contains(AnnasId));
    }

    [TestCaseSource(nameof(Refusals))]
    public async Task The_refusal_of_the_only_subscription_is_a_loss(string refusal)
    {
        using var panel = new SamplePanel(PanelSearch.Xui, $"{Customers(3)} UPDATE clients SET sub_id = '{AnnasToken}';");
        List<string> agents = [];
        panel.Subscriptions.Override = (_, agent) =>
        {
            agents.Add(agent);
            return Refuse(refusal);
        };

        (_, _, PanelReview review) = await panel.ReadAsync();

        Assert.That(review.Losses, Has.One.StartsWith("The panel shows no customer's links"));
        Assert.That(agents, refusal is "500" or "503" or "timeout" ? Has.Count.EqualTo(1) : Is.Unique);
    }

    [Test]
    public async Task A_panel_that_admits_only_some_apps_is_read_as_one_of_them(
        [Values(PanelSearch.Xui, PanelSearch.Marzban)] string kind,
        [Values("302", "403", "empty", "page", "profile", "placeholder", "reset")] string refusal
    )
    {
        using var panel = new SamplePanel(kind);
        panel.Subscriptions.Headers["Profile-Title"] = "Shop";
        panel.Subscriptions.Override = (_, agent) => agent.StartsWith("Streisand", StringComparison.Ordinal) ? null : Refuse(refusal);

        (_, PanelConversion conversion, PanelReview review) = await panel.ReadAsync();

        Assert.That(review.Losses, Is.Empty);
        Assert.That(review.Notes, Has.One.StartsWith("The panel has given links to Streisand").And.None.Contains("not compared"));
        Assert.That((conversion.Branding.Title, FormatOf("Streisand", conversion)), Is.EqualTo(("Shop", "links")));
        Assert.That(review.Probes.Select(probe => probe.IsVpnLink), Has.All.True, "the panel would refuse the test client");
        Assert.That(review.SubscriptionUrl, Is.Not.Null);
    }

    [Test]
    public async Task A_refusal_that_also_hits_customers_without_a_hardware_limit_is_not_blamed_on_it()
    {
        using var panel = new SamplePanel(PanelSearch.Xui, "UPDATE clients SET limit_hwid = 2 WHERE email = 'ben';");
        panel.Subscriptions.Override = (_, _) => Refuse("403");

        Assert.That((await panel.ReadAsync()).Review.Losses, Has.One.Contains("HTTP 403").And.None.Contains("hardware"));
    }

    [TestCase(3, 1, 3u, 1)]
    [TestCase(1, 3, 3u, 1)]
    [TestCase(2, 2, 2u, 0)]
    [TestCase(2, 0, 2u, 0)]
    public async Task The_higher_of_two_limits_becomes_the_device_limit(int hardware, int addresses, uint devices, int notes)
    {
        using var panel = new SamplePanel(
            PanelSearch.Xui,
            $"UPDATE clients SET limit_hwid = {hardware}, limit_ip = {addresses} WHERE email = 'anna';"
        );

        (PanelSnapshot snapshot, _, PanelReview review) = await panel.ReadAsync();

        Assert.That(snapshot.Users.Single(user => user.Record.Name == "anna").Record.Devices, Is.EqualTo(devices));
        Assert.That(review.Notes, Has.Exactly(notes).StartsWith("anna: not kept: the lower of the limits"));
    }

    [Test]
    public async Task Another_customer_shows_the_format_that_the_panel_refuses_the_first(
        [Values("403", "500", "page", "reset", "timeout")] string refusal
    )
    {
        using var panel = new SamplePanel(PanelSearch.Xui);
        panel.Subscriptions.Override = (name, agent) => name == "anna" && agent != "nexaloak-check" ? Refuse(refusal) : null;

        (_, PanelConversion conversion, PanelReview review) = await panel.ReadAsync();

        Assert.That(FormatOf("Happ", conversion), Is.EqualTo("links"));
        Assert.That(review.Losses, Is.Empty);
        Assert.That(panel.Subscriptions.Asked.Count(name => name == "anna"), Is.EqualTo(2), "a timeout is not awaited for each app");
    }

    [TestCase("500", 52)]
    [TestCase("timeout", 3)]
    public void A_panel_that_fails_for_everybody_stops_the_takeover_soon(string refusal, int maxRequests)
    {
        using var panel = new SamplePanel(PanelSearch.Xui, Customers(200));
        panel.Subscriptions.Override = (_, _) => Refuse(refusal);

        Assert.That(panel.ReadAsync, Throws.TypeOf<OperatorException>().With.Message.Contains("nothing was changed"));
        Assert.That(panel.Subscriptions.Asked, Has.Count.AtMost(maxRequests));
    }

    [Test]
    public void A_panel_that_hangs_after_the_samples_stops_the_takeover()
    {
        using var panel = new SamplePanel(PanelSearch.Xui);
        panel.Subscriptions.Override = (_, agent) => agent == "nexaloak-check" ? null : Refuse("timeout");

        Assert.That(panel.ReadAsync, Throws.TypeOf<OperatorException>().With.Message.Contains("does not answer"));
    }

    [TestCase("VPN of ben", null)]
    [TestCase($"VPN {BensId}", null)]
    [TestCase("VPN 70011223", null)]
    [TestCase("Big bend VPN", "Big bend VPN")]
    public async Task The_only_readable_customer_does_not_give_everybody_a_personal_title(string title, string? kept)
    {
        using var panel = new SamplePanel(
            PanelSearch.Xui,
            "UPDATE clients SET limit_hwid = 2 WHERE email = 'anna'; UPDATE clients SET tg_id = 70011223 WHERE email = 'ben';"
        );
        panel.Subscriptions.Headers["Profile-Title"] = $"base64:{Convert.ToBase64String(Encoding.UTF8.GetBytes(title))}";

        Assert.That((await panel.ReadAsync()).Conversion.Branding.Title, Is.EqualTo(kept));
    }

    [TestCase("UPDATE client_traffics SET up = 107374182400 - down - 1000 WHERE email = 'anna';")]
    [TestCase("UPDATE clients SET limit_ip = 1 WHERE email = 'anna';")]
    public async Task A_customer_whom_a_limit_may_refuse_during_the_test_is_not_tested(string change)
    {
        using var panel = new SamplePanel(PanelSearch.Xui, change);

        IEnumerable<string> links = (await panel.ReadAsync()).Review.Probes.Select(probe => probe.Link);

        Assert.That(links, Has.One.EndsWith(BensToken).And.None.Contains(AnnasId));
    }

    [Test]
    public async Task The_URL_of_a_customer_whom_the_import_skips_is_not_tested()
    {
        using var panel = new SamplePanel(
            PanelSearch.Xui,
            "UPDATE clients SET uuid = (SELECT uuid FROM clients WHERE id = 1) WHERE id = 2; UPDATE clients SET limit_ip = 1 WHERE id = 1;"
        );

        Assert.That((await panel.ReadAsync()).Review.Probes.Select(probe => probe.Link), Has.One.EndsWith(AnnasToken));
    }

    [Test]
    public async Task Each_inbound_has_a_spare_link_of_a_customer_who_is_not_tested_first()
    {
        using var panel = new SamplePanel(PanelSearch.Xui, "UPDATE clients SET limit_hwid = 2 WHERE email = 'anna';");

        (_, _, PanelReview review) = await panel.ReadAsync();

        Assert.That(review.Probes.Select(probe => probe.Link), Has.None.Contains(AnnasId));
        Assert.That(review.SpareProbes.Select(probe => probe.Link), Has.Exactly(2).Items.And.All.Contains(AnnasId));
    }

    [Test]
    public async Task Without_samples_the_fleet_must_answer_the_URL_of_an_active_customer()
    {
        using var panel = new SamplePanel(PanelSearch.Xui, "UPDATE clients SET limit_hwid = 2, enable = email = 'ben';");

        Assert.That((await panel.ReadAsync()).Review.SubscriptionUrl, Does.EndWith(BensToken));
    }

    private static string? FormatOf(string app, PanelConversion conversion) =>
        (string?)JsonNode.Parse(conversion.Config)!["nexaloak"]!["panelUrls"]!["formats"]?[app];

    // Further customers like ben, named from c1.
    private static string Customers(int count) =>
        $"""
            WITH RECURSIVE numbers(n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM numbers WHERE n < {count})
            INSERT INTO clients (id, email, sub_id, uuid, enable)
            SELECT 100 + n, 'c' || n, 'token' || n, printf('%08d-0000-4000-8000-000000000000', n), 1 FROM numbers;
            INSERT INTO client_inbounds
            SELECT id, inbound_id, flow_override, 0 FROM clients, client_inbounds WHERE id > 100 AND client_id = 2;
            """;

    private static HttpResponseMessage Refuse(string how) =>
        how switch
        {
            "empty" => Text(""),
            "page" => Text("<html>Your subscription is blocked</html>"),
            "profile" => Text("""{ "outbounds": [] }"""),
            "placeholder" => Text("vless://00000000-0000-0000-0000-000000000000@0.0.0.0:1?encryption=none&type=tcp#Unsupported%20app"),
            "reset" => throw new HttpRequestException("An error occurred while sending the request.", new IOException()),
            "timeout" => throw new TaskCanceledException(),
            _ => new(Enum.Parse<HttpStatusCode>(how)),
        };

    private static HttpResponseMessage Text(string body) => new() { Content = new StringContent(body) };
}
