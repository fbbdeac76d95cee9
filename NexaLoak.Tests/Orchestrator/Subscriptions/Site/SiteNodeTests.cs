using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Microsoft.AspNetCore.Builder;
using NexaLoak.Orchestrator.Configuration;
using NexaLoak.Orchestrator.Features.Bans.Page;
using NexaLoak.Orchestrator.Probe;
using NexaLoak.Tests.Orchestrator.Vpn;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Subscriptions.Site;

/// <summary>The site of a real node, behind a real engine.</summary>
[Parallelizable]
[Slow]
[Long]
internal sealed class SiteNodeTests : VpnNodeTests
{
    private const string Inbound = """
        { "listen": "${address}", "port": "${port}", "protocol": "vless",
          "settings": { "clients": [{ "id": "${user}" }], "decryption": "none" }, "streamSettings": { "network": "ws" } }
        """;

    [Test]
    public async Task With_WebSocket_alone_the_site_serves_them_on_its_own_port()
    {
        int port = Alone.FreePort();
        JsonObject document = Document();
        using ProgramRun node = await ServeWithCertificateAsync();
        document["nexaloak"] = JsonNode.Parse($$"""{ "site": { "port": {{port}}, "listen": "${address}" } }""");
        await SetAsync(Write(document));
        await AssertServesAsync(port);
    }

    [Test]
    public async Task With_REALITY_the_site_serves_them_on_the_VPN_port()
    {
        string xray = Prerequisites.Program("xray");

        Files.Edit(root => root["vpn"]!["engine"] = "xray");
        await File.WriteAllTextAsync(Path.Combine(Path.GetDirectoryName(Files.Config)!, "reality.key"), new string('A', 43));
        JsonObject document = Document();
        document["inbounds"]![0]!["streamSettings"] = JsonNode.Parse(
            """
            { "security": "reality",
              "realitySettings": { "target": "${site}", "serverNames": ["${domain}"],
                "privateKey": "${file:reality.key}", "shortIds": [""] } }
            """
        );
        using ProgramRun node = await ServeWithCertificateAsync();
        await SetAsync(Write(document));
        await AssertServesAsync(Port);
    }

    [TestCase("v2ray", "tls")]
    [TestCase("xray", "reality", "reality --target localhost:PORT", "tls", "reality --target own")]
    public async Task The_subscription_and_the_dashboard_keep_their_URLs_under_every_preset(string engine, params string[] presets)
    {
        Prerequisites.Program(engine);
        Files.Edit(root => root["vpn"]!["engine"] = engine);
        using X509Certificate2 certificate = SelfSigned.Create("localhost");
        int targetPort = Alone.FreePort();
        await using WebApplication target = await SharedPortTests.StartThirdPartyAsync(targetPort, certificate);
        using ProgramRun node = await ServeWithCertificateAsync();
        await ApplyAsync(presets[0]);
        var subscription = new Uri((await RunAsync("users", "add", "anna")).Output[0]);
        string file = Path.Combine(Files.Root, "admin.pem");
        await File.WriteAllTextAsync(file, SelfSigned.Pem(AdminVisitor.Name, AdminVisitor.Name));
        string enabled = string.Join('\n', (await RunAsync("dashboard", "enable", AdminVisitor.Name)).Output);
        (await RunAsync("secrets", "set", "admin-tls", "--file", file)).Require();
        var dashboard = new Uri(Regex.Match(enabled, @"https://\S+/").Value);
        Assert.That((subscription.Port, dashboard.Port), Is.EqualTo((Port, Port)));

        await AssertOpenAsync(presets[0]);
        foreach (string preset in presets.Skip(1))
        {
            await ApplyAsync(preset);
            await AssertOpenAsync(preset);
        }

        async Task ApplyAsync(string preset)
        {
            (await RunAsync("vpn", "preset", preset.Replace("PORT", $"{targetPort}", StringComparison.Ordinal).Split(' '))).Require();
            (await RunAsync("vpn", "rollout", "--wait")).Require();
        }

        async Task AssertOpenAsync(string preset)
        {
            foreach (Version version in (Version[])[HttpVersion.Version11, HttpVersion.Version20])
            {
                await Eventually.HoldsAsync(() => OpensAsync(subscription, version), $"{preset}: the subscription opens in {version}");
                await Eventually.HoldsAsync(() => OpensAsync(dashboard, version), $"{preset}: the dashboard opens in {version}");
            }
        }
    }

    private static async Task<bool> OpensAsync(Uri url, Version version)
    {
        using HttpClient browser = AdminVisitor.Create(IPAddress.Loopback);
        (browser.DefaultRequestVersion, browser.DefaultVersionPolicy) = (version, HttpVersionPolicy.RequestVersionExact);
        try
        {
            using HttpResponseMessage response = await browser.GetAsync(url);
            return response.IsSuccessStatusCode;
        }
        catch (HttpRequestException)
        {
            // The engine is restarting.
            return false;
        }
    }

    private static JsonObject Document()
    {
        JsonObject document = V2Ray.Document();
        document["inbounds"] = new JsonArray(JsonNode.Parse(Inbound));
        return document;
    }

    private async Task<ProgramRun> ServeWithCertificateAsync()
    {
        Files.Edit(root => root["detection"]!["checkTargets"] = new JsonArray());
        ProgramRun node = await ServeAsync();
        string file = Path.Combine(Files.Root, "tls.pem");
        await File.WriteAllTextAsync(file, SiteFiles.CreatePem());
        Assert.That((await RunAsync("secrets", "set", "domain-tls", "--file", file)).ExitCode, Is.Zero);
        return node;
    }

    private async Task AssertServesAsync(int port)
    {
        ProgramResult added = await RunAsync("users", "add", "anna");
        (Uri url, string id) = (new Uri(added.Output[0]), new Uri(added.Output[1]).UserInfo);
        Assert.That((url.Scheme, url.Port, added.Errors.Count), Is.EqualTo(("https", port, 0)));

        var handler = new SocketsHttpHandler { UseProxy = false };
        handler.SslOptions.RemoteCertificateValidationCallback = SiteCertificate.IsSame;
        using var app = new HttpClient(handler) { BaseAddress = new Uri($"https://127.0.0.1:{port}") };
        string links = "";
        await Eventually.HoldsAsync(
            async () => (links = await TryReadAsync(app, url.AbsolutePath)).Length > 0,
            "the subscription is there"
        );
        Assert.That(links, Does.StartWith($"vless://{id}@127.0.0.1:{Port}?"));
        Assert.That((await app.GetAsync($"/{id}")).StatusCode, Is.EqualTo(HttpStatusCode.NotFound), "the UUID");
        Assert.That(await app.GetStringAsync("/"), Does.Contain($"<title>{SiteCertificate.Domain}</title>"));

        await AssertBrandedAsync(app, url.AbsolutePath);

        // Another customer of the same carrier NAT scans the site.
        await Parallel.ForAsync(0, 600, async (number, cancellation) =>
        {
            using HttpResponseMessage response = await app.GetAsync($"/scan{number}", cancellation);
            Assert.That(response.StatusCode, Is.EqualTo(HttpStatusCode.NotFound));
        });
        Assert.That(await TryReadAsync(app, $"/secret/sub{url.AbsolutePath}/links_base64"), Is.EqualTo(links));

        string token = (await RunAsync("ban", "probe", "home")).Output[0];
        await Eventually.HoldsAsync(() => ReachesAsync(token), "a probe reaches the server, and reports it");
        await AssertReservePortIsUsedAsync(token);
    }

    private static async Task AssertReservePortIsUsedAsync(string text)
    {
        Assert.That(ProbeToken.TryParse(text, out ProbeToken? token), Is.True);
        using var blocked = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        blocked.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        var channel = new ProbeChannel(["localhost"]) { ReservePort = token!.Port };
        var page = new PageAddress("localhost", token.Page, token.IsTls, token.Pin);

        PageAnswer? answer = await channel.AskAsync((IPEndPoint)blocked.LocalEndPoint!, page, "GET", ObserversPage.Work, default, default);

        Assert.That(answer?.Status, Is.EqualTo(200));
    }

    private async Task AssertBrandedAsync(HttpClient app, string path)
    {
        Assert.That(
            (await ProgramRun.RunAsync("branding", "--config", Files.Config, "--title", "آزاد", "--support", "@acme")).ExitCode,
            Is.Zero
        );
        using var request = new HttpRequestMessage(HttpMethod.Get, path)
        {
            Headers = { { "Accept", "text/html" }, { "Accept-Language", "fa" } },
        };
        using HttpResponseMessage page = await app.SendAsync(request);
        Assert.That(await page.Content.ReadAsStringAsync(), Does.Contain("<html lang=\"fa\"").And.Contain(">آزاد</h1>"));
        using HttpResponseMessage profile = await app.GetAsync(path);
        Assert.That(profile.Headers.GetValues("support-url"), Is.EqualTo(["https://t.me/acme"]));
        Assert.That(profile.Headers.GetValues("profile-title"), Is.EqualTo([$"base64:{Convert.ToBase64String("آزاد"u8)}"]));
        Assert.That(
            (await ProgramRun.RunAsync("branding", "--config", Files.Config, "--support", "")).Output,
            Is.EqualTo(["Title:        آزاد", "Support link: not set"])
        );

        (await ProgramRun.RunAsync("branding", "--config", Files.Config, "--app", "streisand")).Require();
        foreach ((string system, string first) in new[] { ("iPhone", "Streisand"), ("Linux; Android 14", "Happ") })
        {
            using var visit = new HttpRequestMessage(HttpMethod.Get, path)
            {
                Headers = { { "Accept", "text/html" }, { "User-Agent", $"Mozilla/5.0 ({system})" } },
            };
            using HttpResponseMessage offer = await app.SendAsync(visit);
            Assert.That(await offer.Content.ReadAsStringAsync(), Does.Contain($"Add to <bdi>{first}</bdi>"));
        }
    }

    private static async Task<bool> ReachesAsync(string text)
    {
        Assert.That(ProbeToken.TryParse(text, out ProbeToken? token), Is.True);
        using var output = new StringWriter();
        var agent = new ProbeAgent(token! with { Domain = "localhost", Controls = [], Names = [] }, TimeSpan.Zero, output);
        return (await agent.TryAllAsync(default)).IsReported && output.ToString().TrimEnd().EndsWith("  reached", StringComparison.Ordinal);
    }

    private static async Task<string> TryReadAsync(HttpClient app, string path)
    {
        try
        {
            return Encoding.UTF8.GetString(Convert.FromBase64String(await app.GetStringAsync(path)));
        }
        catch (HttpRequestException)
        {
            return "";
        }
    }
}
