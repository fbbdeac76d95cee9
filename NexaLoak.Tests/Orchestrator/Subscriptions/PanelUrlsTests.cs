using System.Text;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator;
using NexaLoak.Orchestrator.Features;
using NexaLoak.Orchestrator.Features.Subscriptions;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Xray.Config;
using NexaLoak.Orchestrator.Xray.Profiles;
using NexaLoak.Tests.Orchestrator.Fuzzing;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Subscriptions;

/// <summary>What a replaced panel's URL answers. The user with the panel's token "s3" also has a URL of the fleet.</summary>
[Parallelizable(ParallelScope.All)]
internal sealed class PanelUrlsTests
{
    private const string OldToken = "s3";
    private const string NewToken = "3f0c7b4e-7e1c-4b0c-9d6e-0a4b5a0f9f13";
    private const string Kept = """ "formats": { "happ": "links" }, "headers": { "Routing": "happ://routing/onadd/e30=" } """;

    [TestCase(OldToken, "Happ/3.5.0", "", false, "text/plain")]
    [TestCase(OldToken, "Happ/3.5.0", "", true, "application/json")]
    [TestCase(OldToken, "Happ/3.5.0", "clash", false, "text/yaml")]
    [TestCase(OldToken, "v2rayNG/1.10.26", "", false, "application/json")]
    [TestCase(NewToken, "Happ/3.5.0", "", false, "application/json")]
    public void Only_the_old_URL_keeps_the_format_and_the_headers(string token, string agent, string form, bool failover, string type)
    {
        Subscription answer = Ask(
            $$"""{ "failover": {{(failover ? "true" : "false")}}, {{Kept}} }""",
            new(token) { Agent = agent, Form = form }
        );

        Assert.That(answer.ContentType, Does.StartWith(type));
        Assert.That(answer.Headers.ContainsKey("routing"), Is.EqualTo(token == OldToken));
    }

    [TestCase(OldToken, true)]
    [TestCase(NewToken, false)]
    public void The_old_URL_keeps_the_links_that_the_apps_main_core_cannot_use(string token, bool isListed)
    {
        Subscription answer = Ask($$"""{ {{Kept}} }""", new(token) { Agent = "sing-box/1.13.2", Form = "links" });

        Assert.That(Encoding.UTF8.GetString(Convert.FromBase64String(answer.Body)).Contains("type=xhttp"), Is.EqualTo(isListed));
    }

    [Test]
    public void A_profile_at_the_old_URL_offers_each_entry_by_its_title()
    {
        JsonArray configs = JsonNode.Parse(Ask("{}", new(OldToken) { Form = "xray" }).Body)!.AsArray();

        Assert.That(
            configs.Select(config => $"{config!["remarks"]}"),
            Does.Contain("auto").And.Contain("for carl").And.One.EndsWith("1 XHTTP")
        );
    }

    [TestCase("/c1/s3", "clash")]
    [TestCase("/any/myjson/s3", "sing-box")]
    [TestCase("/sub/s3", "")]
    [TestCase("/c1/s3/links", "links")]
    public void A_panels_own_directory_names_the_format(string target, string form)
    {
        string config = Config("""{ "failover": true, "paths": { "c1": "clash", "myjson": "sing-box" } }""");
        PanelUrls urls = PanelUrls.For(OldToken, user: null, FleetData.Empty with { Vpn = FleetData.Empty.Vpn with { Text = config } })!;
        SubscriptionRequest request = SubscriptionRequest.Read(Encoding.ASCII.GetBytes($"GET {target} HTTP/1.1\r\n\r\n"))!;

        Assert.That(urls.FormAt(request.Directory, request.Queries.First(query => query.Token == OldToken).Form), Is.EqualTo(form));
    }

    [Test]
    public void A_title_has_the_users_name() =>
        Assert.That(Encoding.UTF8.GetString(Convert.FromBase64String(Ask("{}", new(OldToken)).Body)), Does.Contain("#for%20carl"));

    [TestCase("""{ "formats": { "Hap": "links" } }""", "this key is unknown")]
    [TestCase("""{ "formats": { "Happ": "page" } }""", "one of links")]
    [TestCase("""{ "headers": { "routing": "a\r\nset-cookie: b" } }""", "one line")]
    [TestCase("""{ "headers": { "Content-Length": "0" } }""", "HTTP does not use")]
    [TestCase("""{ "paths": { "c1": "yaml" } }""", "one of links")]
    [TestCase("""{ "headers": [] }""", "an object")]
    [TestCase("""{ "failover": "yes" }""", "true or false")]
    public void A_wrong_option_is_refused(string options, string remedy) =>
        Assert.That(
            () => OperatorDocument.ParseNew(Config(options), "test"),
            Throws.TypeOf<OperatorException>().With.Message.Contains(remedy)
        );

    private static string Config(string options) =>
        $$"""
            {
              "nexaloak": { "panelUrls": {{options}} },
              "inbounds": [{
                "port": 443, "protocol": "vless", "settings": { "clients": [{ "id": "${user}" }], "decryption": "none" },
                "nexaloak": { "paths": [{ "title": "for {user}" }] }
              }, {
                "port": 8443, "protocol": "vless", "settings": { "clients": [{ "id": "${user}" }], "decryption": "none" },
                "streamSettings": { "network": "xhttp" }
              }],
              "outbounds": [{ "protocol": "freedom" }]
            }
            """;

    private static Subscription Ask(string options, SubscriptionQuery query)
    {
        using var fleet = new FuzzFleet();
        using var voter = new FuzzVoter(fleet);
        fleet.Reset(data => data with { Vpn = data.Vpn with { Text = Config(options) } });
        return voter.Subscribe(query)!;
    }
}
