using System.Text.Json.Nodes;
using NexaLoak.Orchestrator;
using NexaLoak.Orchestrator.Xray.Server;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Subscriptions.Site;

/// <summary>What the site adds to the engine's config, and what it refuses.</summary>
[Parallelizable(ParallelScope.All)]
internal sealed class SiteMergerTests
{
    [Test]
    public void REALITY_tells_the_site_who_visits()
    {
        using var files = new SiteFiles();
        JsonObject root = files.Merge();
        JsonNode reality = root["inbounds"]![0]!["streamSettings"]!["realitySettings"]!;
        Assert.That(((string?)reality["target"], (int?)reality["xver"]), Is.EqualTo((files.Server.SiteSocket, 1)));
        Assert.That(File.ReadAllText(SiteSettings.In(root.ToJsonString())!.Certificate), Is.EqualTo(files.Certificate.Pem));
    }

    [Test]
    public void A_fallback_reaches_the_site_without_TLS_and_needs_no_certificate_of_the_fleet()
    {
        using var files = new SiteFiles();
        files.Certificate.Pem = "";
        JsonObject root = files.Merge(inbound: """{ "settings": { "fallbacks": [{ "dest": "${site}" }] } }""");
        Assert.That((string?)root["inbounds"]![0]!["settings"]!["fallbacks"]![0]!["dest"], Is.EqualTo(files.Server.SiteHttpSocket));
        Assert.That(SiteSettings.In(root.ToJsonString())!.Certificate, Is.Empty);
    }

    [TestCase("", "", false)]
    [TestCase("'h2', 'http/1.1'", "", true)]
    [TestCase("'h2', 'http/1.1'", "{ 'alpn': 'h2', 'dest': 8080 }", false)]
    [TestCase("'h2', 'http/1.1'", "{ 'dest': 8080 }", false)]
    [TestCase("'http/1.1'", "{ 'dest': '${site}' }", true)]
    public void An_inbound_that_ends_TLS_in_front_of_the_site_gets_the_admin_certificate(string alpn, string fallback, bool isInFront)
    {
        using var files = new SiteFiles();
        files.Names = files.Names with { AdminCertificate = "admin.pem" };
        string inbound = $$"""
            { 'protocol': 'vless', 'settings': { 'clients': [{ 'id': '${user}' }], 'fallbacks': [{{fallback}}] },
              'streamSettings': { 'security': 'tls', 'tlsSettings': { 'alpn': [{{alpn}}] } } }
            """;

        string merged = files.Merge(inbound: inbound.Replace('\'', '"'))["inbounds"]!.ToJsonString();

        Assert.That(merged.Contains("admin.pem", StringComparison.Ordinal), Is.EqualTo(isInFront));
        Assert.That(merged.Contains(files.Server.SiteHttpSocket, StringComparison.Ordinal), Is.EqualTo(isInFront));
    }

    [Test]
    public void A_config_that_does_not_use_the_site_has_none()
    {
        using var files = new SiteFiles();
        Assert.That(SiteSettings.In(files.Merge(inbound: """{ "port": 443 }""").ToJsonString()), Is.Null);
    }

    [TestCase("""{ "port": 443 }""", "an inbound already uses port 443")]
    [TestCase("""{ "port": 70000 }""", "1 to 65535")]
    [TestCase("""{ "prot": 2053 }""", "site.prot: this key is unknown")]
    [TestCase("""{ "port": 2053, "listen": "all" }""", "an IP address")]
    [TestCase("""{ "decoy": "/var/www" }""", "the URL of a web server")]
    [TestCase("""{ "decoy": "https://vpn.example.com" }""", "this site itself")]
    [TestCase("""{ "decoy": "http://127.0.0.1:8080", "html": "x" }""", "exclude each other")]
    [TestCase("""{ "html": "see ${site}" }""", "Remove it elsewhere")]
    public void Invalid_options_are_refused(string options, string message)
    {
        using var files = new SiteFiles();
        Assert.That(() => files.Merge(options), Throws.TypeOf<OperatorException>().With.Message.Contains(message));
    }

    [Test]
    public void A_server_that_cannot_run_the_site_says_what_it_lacks()
    {
        using var files = new SiteFiles();
        files.Certificate.Pem = "";
        Assert.That(() => files.Merge(), Throws.TypeOf<OperatorException>().With.Message.Contains("nexaloak dns certificate enable"));
        files.Server = files.Server with { SiteSocket = "" };
        Assert.That(() => files.Merge(), Throws.TypeOf<OperatorException>().With.Message.Contains("\"run\": \"child\""));
    }
}
