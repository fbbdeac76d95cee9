using System.Buffers.Text;
using System.IO.Compression;
using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using NexaLoak.Tests.Orchestrator.Vpn;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Subscriptions;

/// <summary>Subscriptions at the port of a real V2Ray, where everybody else sees the operator's website.</summary>
[Parallelizable]
[Long]
internal sealed class SubscriptionTests : VpnNodeTests
{
    [Test]
    public async Task Who_knows_the_address_gets_the_servers_and_everybody_else_the_website()
    {
        await using WebApplication website = await OpenWebsiteAsync();
        using ProgramRun node = await ServeAsync();
        await SetAsync(Write(Document(new Uri(website.Urls.Single()).Port)));
        string[] links = [.. (await RunAsync("users", "add", "anna", "--expires", "30d")).Output];
        Assert.That(links[0], Does.StartWith($"https://vpn.example.com:{Port}/"));
        Assert.That(links[1], Does.StartWith("vless://").And.Contain("security=tls&type=tcp&sni=vpn.example.com"));
        (string path, string id) = (new Uri(links[0]).AbsolutePath, new Uri(links[1]).UserInfo);

        using HttpClient http = Client();
        HttpResponseMessage? answer = null;
        await Eventually.HoldsAsync(async () => (answer = await TryAsync(http, path)) is { IsSuccessStatusCode: true } && answer.Headers.Contains("profile-title"), "the subscription is there");
        string servers = Encoding.UTF8.GetString(Convert.FromBase64String(await answer!.Content.ReadAsStringAsync()));
        Assert.That(servers, Does.Match($"^vless://{id}@127.0.0.1:{Port}[?].*#Server%201\nvless://{id}@vpn.example.com:{Port}[?].*#Any%20server$"));
        Assert.That(answer.Headers.GetValues("subscription-userinfo").Single(), Does.Match("expire=\\d{10}$"));

        Assert.That(await http.GetStringAsync(new Uri(http.BaseAddress!, "/")), Is.EqualTo("the website at /"));
        Assert.That(await http.GetStringAsync(new Uri(http.BaseAddress!, $"/{Guid.NewGuid()}")), Does.StartWith("the website at /"), "a path that looks like it");
        Assert.That(await http.GetStringAsync(new Uri(http.BaseAddress!, $"/{id}")), Does.StartWith("the website at /"), "the UUID");
        using HttpResponseMessage posted = await http.PostAsync(new Uri(http.BaseAddress!, path), new ByteArrayContent(new byte[100_000]));
        Assert.That(await posted.Content.ReadAsStringAsync(), Is.EqualTo($"the website at {path} with 100000 bytes"));

        using HttpClient keptAlive = Client(Timeout.InfiniteTimeSpan);
        Assert.That(await keptAlive.GetStringAsync($"{path}/clash"), Does.Contain("proxy-groups"));
        Assert.That(await keptAlive.GetStringAsync($"/a/b/json{path}"), Does.Contain("outbounds"));
        Assert.That(await keptAlive.GetStringAsync("/about"), Is.EqualTo("the website at /about"));

        using var withGzip = new HttpRequestMessage(HttpMethod.Get, $"{path}/clash") { Headers = { { "Accept-Encoding", "gzip" } } };
        using HttpClient app = Client(Timeout.InfiniteTimeSpan);
        using HttpResponseMessage packed = await app.SendAsync(withGzip);
        using var unpacked = new StreamReader(new GZipStream(await packed.Content.ReadAsStreamAsync(), CompressionMode.Decompress));
        Assert.That(await unpacked.ReadToEndAsync(), Does.Contain("proxy-groups"));
        Assert.That((packed.Content.Headers.ContentEncoding.Single(), packed.Headers.ConnectionClose), Is.EqualTo(("gzip", true)));

        await RunAsync("users", "edit", "anna", "--off");
        await Eventually.HoldsAsync(
            async () => Encoding.UTF8.GetString(Convert.FromBase64String(await http.GetStringAsync(new Uri(http.BaseAddress!, path)))).EndsWith("#This%20account%20is%20disabled", StringComparison.Ordinal),
            "the app says why nothing works");
        using var browser = new HttpRequestMessage(HttpMethod.Get, new Uri(http.BaseAddress!, path)) { Headers = { { "Accept", "text/html" } } };
        Assert.That(await (await http.SendAsync(browser)).Content.ReadAsStringAsync(),
            Does.Contain("This account is disabled").And.Contain("<svg"));
        await RunAsync("users", "remove", "anna");
        await Eventually.HoldsAsync(async () => (await http.GetStringAsync(new Uri(http.BaseAddress!, path))).StartsWith("the website", StringComparison.Ordinal), "there is no such address any more");
    }

    [Test]
    [Long]
    public async Task The_operator_sees_the_last_app_and_exports_the_URL()
    {
        await using WebApplication website = await OpenWebsiteAsync();
        using ProgramRun node = await ServeAsync();
        await SetAsync(Write(Document(new Uri(website.Urls.Single()).Port)));
        string url = (await RunAsync("users", "add", "anna", "--reset", "monthly:5")).Output[0];
        string path = new Uri(url).AbsolutePath;
        using HttpClient app = Client(), browser = Client();
        app.DefaultRequestHeaders.UserAgent.ParseAdd("v2rayNG/2.3.5");
        browser.DefaultRequestHeaders.UserAgent.ParseAdd("Mozilla/5.0 (iPhone)");
        browser.DefaultRequestHeaders.Accept.ParseAdd("text/html");

        await Eventually.HoldsAsync(
            async () => (await TryAsync(app, path))?.Headers.Contains("profile-title") is true, "the subscription is there");
        Assert.That(await app.GetStringAsync(path), Does.Contain("balancers"));
        Assert.That(await browser.GetStringAsync(path), Does.Contain("(iOS)"));

        string shown = "";
        await Eventually.HoldsAsync(
            async () => (shown = (await RunAsync("users", "show", "anna")).Output[0]).Contains("fetched", StringComparison.Ordinal),
            "the fetch is recorded");
        Assert.That(shown, Does.EndWith("by v2rayNG/2.3.5"));
        string table = Path.Combine(Files.Root, "users.csv");
        await RunAsync("users", "export", table);
        Assert.That(File.ReadLines(table), Has.One.Contains(",reset,subscriptionUrl,").And.One.Contains($",monthly:5,{url},"));
    }

    [Test]
    [Long]
    public async Task The_documented_remedy_for_a_leaked_link_never_reveals_the_new_one()
    {
        string row = File.ReadLines(Path.Combine(Repository.Root, "docs", "concepts/security-model.md"))
            .Single(line => line.StartsWith("| a user's link", StringComparison.Ordinal));
        string[] remedy = row.Split('`')[1].Replace("NAME", "anna", StringComparison.Ordinal).Split(' ');
        await using WebApplication website = await OpenWebsiteAsync();
        using ProgramRun node = await ServeAsync();
        await SetAsync(Write(Document(new Uri(website.Urls.Single()).Port)));
        using HttpClient http = Client();
        ProgramResult added = await RunAsync("users", "add", "anna");
        ProgramResult rotated = await RunAsync("users", "renew", "anna");
        Assert.That(rotated.Errors, Has.One.Contains("--grace-days 0"));

        ProgramResult revoked = await RunAsync(remedy[1], remedy[2], remedy[3..]);

        await Eventually.HoldsAsync(
            async () => (await TryAsync(http, PathIn(revoked)))?.Headers.Contains("profile-title") is true, "the new link answers");
        foreach (string leaked in (string[])[PathIn(added), PathIn(rotated)])
        {
            Assert.That(await http.GetStringAsync(new Uri(http.BaseAddress!, leaked)), Is.EqualTo($"the website at {leaked}"));
        }

        static string PathIn(ProgramResult result) => new Uri(result.Output[0]).AbsolutePath;
    }

    [Test]
    [Long]
    public async Task The_old_address_of_another_panel_leads_there_and_the_website_hears_who_comes()
    {
        using var website = new TcpListener(IPAddress.Loopback, 0);
        website.Start();
        using ProgramRun node = await ServeAsync();
        JsonObject document = Document(((IPEndPoint)website.LocalEndpoint).Port);
        document["inbounds"]![0]!["settings"]!["fallbacks"]![0]!["xver"] = 1;
        await SetAsync(Write(document));
        string file = Path.Combine(Files.Root, "users.json");
        await File.WriteAllTextAsync(file, $$"""{ "users": [{ "username": "anna", "data_limit": 1000, "used_traffic": 7, "proxies": { "vless": { "id": "{{Guid.NewGuid()}}" } } }] }""");
        await RunAsync("users", "import", file);
        string key = Path.Combine(Files.Root, "key");
        await File.WriteAllTextAsync(key, "the panel's key");
        Assert.That((await RunAsync("secrets", "set", "marzban", "--file", key)).ExitCode, Is.Zero);

        string text = Base64Url.EncodeToString("anna,1700000000"u8);
        string token = text + Base64Url.EncodeToString(SHA256.HashData(Encoding.UTF8.GetBytes($"{text}the panel's key")))[..10];
        using HttpClient http = Client();
        HttpResponseMessage? answer = null;
        await Eventually.HoldsAsync(async () => (answer = await TryAsync(http, $"/sub/{token}")) is { IsSuccessStatusCode: true } && answer.Headers.Contains("profile-title"), "the subscription is there");
        Assert.That(answer!.Headers.GetValues("subscription-userinfo").Single(), Is.EqualTo("upload=0; download=7; total=1000; expire=0"));

        _ = TryAsync(http, $"/sub/{token[..^1]}x");
        string? request = null;
        while (request is null)
        {
            // The fleet looks at the port, too, and asks for nothing.
            using TcpClient visit = await website.AcceptTcpClientAsync().WaitAsync(Eventually.Limit);
            using var reader = new StreamReader(visit.GetStream());
            Assert.That(await reader.ReadLineAsync(), Does.Match($"^PROXY TCP4 127.0.0.1 127.0.0.1 \\d+ {Port}$"));
            request = await reader.ReadLineAsync();
        }

        Assert.That(request, Does.StartWith("GET /sub/"));
    }

    private JsonObject Document(int website)
    {
        SiteCertificate.Write(Path.GetDirectoryName(Files.Config)!);
        JsonObject document = V2Ray.Document();
        JsonNode inbound = document["inbounds"]![0]!;
        inbound["settings"]!["clients"] = new JsonArray(new JsonObject { ["id"] = "${user}" });
        inbound["settings"]!["fallbacks"] = new JsonArray(new JsonObject { ["dest"] = website });
        inbound["streamSettings"] = SiteCertificate.Settings();
        return document;
    }

    private HttpClient Client(TimeSpan connectionLifetime = default)
    {
        var handler = new SocketsHttpHandler { PooledConnectionLifetime = connectionLifetime };
        handler.SslOptions.RemoteCertificateValidationCallback = SiteCertificate.IsSame;
        return new HttpClient(handler) { BaseAddress = new Uri($"https://127.0.0.1:{Port}") };
    }

    private static async Task<HttpResponseMessage?> TryAsync(HttpClient http, string path)
    {
        try
        {
            return await http.GetAsync(new Uri(http.BaseAddress!, path));
        }
        catch (HttpRequestException)
        {
            return null;
        }
    }

    private static async Task<WebApplication> OpenWebsiteAsync()
    {
        WebApplication website = StubServer.Build();
        website.Run(async context =>
        {
            using var body = new MemoryStream();
            await context.Request.Body.CopyToAsync(body);
            await context.Response.WriteAsync($"the website at {context.Request.Path}{(body.Length > 0 ? $" with {body.Length} bytes" : "")}");
        });
        await website.StartAsync();
        return website;
    }
}
