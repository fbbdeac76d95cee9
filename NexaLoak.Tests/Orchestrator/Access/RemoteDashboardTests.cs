using System.Net;
using System.Text.Json.Nodes;
using Microsoft.Extensions.DependencyInjection;
using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Sealing;
using NexaLoak.Tests.Orchestrator.Api;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Access;

/// <summary>The guards of the dashboard at the admin URL. The tests share one fleet, and run one after the other.</summary>
[Platform("Linux")]
[Parallelizable]
[Slow]
internal sealed class RemoteDashboardTests
{
    private EmbeddedFleet _fleet = null!;
    private RemoteDashboard _site = null!;

    [OneTimeSetUp]
    public async Task StartAsync()
    {
        _fleet = await EmbeddedFleet.StartAsync(hasAdminSocket: true);
        _site = new RemoteDashboard(_fleet);
        await _site.StartAsync();
    }

    [SetUp]
    public Task EnableAsync() => _site.SetAsync(DashboardMode.On);

    [OneTimeTearDown]
    public async Task StopAsync()
    {
        await _site.DisposeAsync();
        await _fleet.DisposeAsync();
    }

    [Test]
    public async Task Without_the_secret_path_every_response_is_the_decoys()
    {
        HttpClient browser = _site.Browser(("Authorization", $"Bearer {await _site.LogInAsync()}"));
        foreach (HttpMethod method in (HttpMethod[])[HttpMethod.Get, HttpMethod.Post, HttpMethod.Options])
        {
            string decoy = await DescribeAsync(method, "/about");
            foreach (string path in (string[])["/dashboard", "/api/v2/status", "/api/v2/login", "/0123456789abcdeF/", "/0123456789abcde"])
            {
                Assert.That(await DescribeAsync(method, path), Is.EqualTo(decoy), $"{method} {path}");
            }
        }

        using HttpResponseMessage page = await browser.GetAsync(_site.Url.AbsoluteUri.TrimEnd('/'));
        Assert.That((page.StatusCode, page.RequestMessage!.RequestUri), Is.EqualTo((HttpStatusCode.OK, _site.Url)));
        Assert.That(page.Headers.Contains("Content-Security-Policy"));

        async Task<string> DescribeAsync(HttpMethod method, string path)
        {
            using var request = new HttpRequestMessage(method, new Uri(_site.Url, path));
            using HttpResponseMessage response = await browser.SendAsync(request);
            response.Headers.Date = null;
            return $"{response} {await response.Content.ReadAsStringAsync()}";
        }
    }

    [Test]
    public async Task Only_v2_is_served_only_with_a_token_and_only_while_it_is_enabled()
    {
        ApiClient user = _site.Connect(await _site.LogInAsync());
        Assert.That((await user.V2Async("GET", "status")).Outcome, Is.EqualTo("200"));
        foreach (string path in (string[])["api/v2/status", "api/v2/status/changes", "dashboard/events"])
        {
            Assert.That((await _site.Connect().SendAsync("GET", path)).Status, Is.EqualTo(401), path);
        }

        foreach (string path in (string[])["api/v1/status", "metrics", "healthz"])
        {
            Assert.That((await user.SendAsync("GET", path)).Status, Is.EqualTo(404), path);
        }

        Assert.That((await user.V2Async("DELETE", "dashboard")).Outcome, Is.EqualTo("200"));
        Assert.That(((await user.V2Async("GET", "status")).Status, (await user.SendAsync("GET", "")).Status), Is.EqualTo((404, 404)));
    }

    [TestCase("Sec-Fetch-Site", "cross-site")]
    [TestCase("Sec-Fetch-Site", "same-site")]
    [TestCase("Origin", "https://other.example.com")]
    [TestCase("Origin", "null")]
    public async Task A_cross_site_request_is_refused_and_uses_up_no_link(string header, string value)
    {
        string code = await _site.CreateCodeAsync();
        Assert.That((await _site.Connect("", (header, value)).V2Async("POST", "login", code)).Outcome, Is.EqualTo("403 forbidden"));
        Assert.That((await _site.Connect("", (header, value)).SendAsync("GET", "")).Status, Is.EqualTo(200), "a chat links to the page");

        string token = (string)(await _site.Connect("", ("Sec-Fetch-Site", "same-origin")).V2Async("POST", "login", code)).Json["token"]!;

        ApiReply change = await _site.Connect(token, (header, value)).V2Async("POST", "users", """{ "name": "mallory" }""");
        Assert.That((change.Outcome, _fleet.State.Users.Users.Count), Is.EqualTo(("403 forbidden", 0)));
    }

    [Test]
    public async Task A_link_gives_one_login_that_is_listed_audited_and_revocable()
    {
        string code = await _site.CreateCodeAsync("""{ "name": "anna", "scopes": ["users"], "validDays": 2 }""");
        string secret = (string)JsonNode.Parse(code)!["code"]!;
        Assert.That((await _site.Connect(secret).V2Async("GET", "caller")).Status, Is.EqualTo(401), "a code is no token");
        Assert.That((await _site.Connect().V2Async("POST", "login", $$"""{ "code": "{{secret}}0" }""")).Status, Is.EqualTo(401));

        ApiReply[] replies = await Task.WhenAll(Enumerable.Range(0, 4).Select(_ => _site.Connect().V2Async("POST", "login", code)));

        Assert.That(replies.Select(reply => reply.Status), Is.EquivalentTo([200, 401, 401, 401]));
        string token = (string)replies.Single(reply => reply.Status == 200).Json["token"]!;
        ApiClient anna = _site.Connect(token);
        (string name, var login) = _fleet.State.Access.Tokens.Single(one => one.Key.Contains("anna", StringComparison.Ordinal));
        Assert.That(name, Does.StartWith("login-anna-"));
        Assert.That(TimeSpan.FromMilliseconds(login.ExpiresUnixMs - login.MadeUnixMs).TotalDays, Is.EqualTo(2).Within(0.1));
        Assert.That(((await anna.V2Async("GET", "users")).Status, (await anna.V2Async("GET", "tokens")).Status), Is.EqualTo((200, 403)));

        using Stream changes = await _site
            .Browser(("Authorization", $"Bearer {token}"))
            .GetStreamAsync(new Uri(_site.Url, "api/v2/status/changes"));
        using var events = new StreamReader(changes);
        Assert.That(await events.ReadLineAsync(), Does.StartWith("data: ").And.Contain("\"messages\""));
        Assert.That((await anna.V2Async("POST", "logout")).Status, Is.EqualTo(200));
        await events.ReadToEndAsync().WaitAsync(Eventually.Limit);
        Assert.That((await anna.V2Async("GET", "users")).Status, Is.EqualTo(401));
        Assert.That(
            _fleet.State.Access.Audit.Where(entry => entry.Author == name && entry.IsSecurityEvent).Select(entry => entry.Action),
            Is.EqualTo(["useLoginLink", "logIn", "logOut"])
        );
    }

    [Test]
    public async Task Guessing_is_limited_by_address_and_locks_out_no_valid_link()
    {
        using var guesser = new ApiClient(new Uri("http://node/"), "", _site.AtSocket("198.51.100.9"));
        await Eventually.HoldsAsync(
            async () =>
                (await Task.WhenAll(Enumerable.Range(0, 20).Select(_ => guesser.V2Async("POST", "login", """{ "code": "0" }""")))).Any(
                    reply => reply.Outcome == "429 rate_limited"
                ),
            "the guesses are refused"
        );

        Assert.That((await guesser.V2Async("POST", "login", await _site.CreateCodeAsync())).Status, Is.EqualTo(200));
    }

    [Test]
    public async Task Nothing_that_runs_programs_works_until_it_is_allowed_even_with_a_new_token_at_the_voters_own_port()
    {
        await _fleet.Connect().V2Async("PUT", "backup/schedule", Content($$"""{ "key": "{{NewKey()}}" }"""));
        ApiClient login = _site.Connect(await _site.LogInAsync());
        string minted = (string)(await login.V2Async("PUT", "tokens/minted", """{ "scopes": ["admin"] }""")).Json["token"]!;
        string link = (string)(await login.V2Async("POST", "login-links", """{ "tunnel": true }""")).Json["code"]!;
        string tunnel = (string)(await _fleet.Connect(token: "").V2Async("POST", "login", $$"""{ "code": "{{link}}" }""")).Json["token"]!;
        const string Limits = """ "limits": { "servers": 1, "monthly": 5 } """;
        string script = new JsonObject
        {
            ["content"] = $$"""{ {{Limits}}, "clouds": [], "setUp": ["own.sh"] }""",
            ["files"] = new JsonObject { ["own.sh"] = "true" },
        }.ToJsonString();
        (string Method, string Path, string? Body)[] requests =
        [
            ("POST", "upgrade?version=9.0.0&architecture=none&", new string('x', 2 << 20)),
            ("PUT", "clouds/config?", script),
            ("PUT", "secrets/clouds?", """{ "value": "x" }"""),
            ("PUT", "secrets/set-up?", """{ "value": "x" }"""),
            ("DELETE", "secrets/backup?", null),
            ("PUT", "backup/schedule?", Content($$"""{ "key": "{{NewKey()}}" }""")),
            ("PUT", "vpn/template?", Content("""{ "log": { "access": "log" }, "inbounds": [{ "port": 1, "protocol": "socks" }] }""")),
        ];
        foreach (ApiClient client in (ApiClient[])[login, _fleet.Connect(token: minted), _fleet.Connect(token: tunnel)])
        {
            foreach ((string method, string path, string? body) in requests)
            {
                await AssertNeedsSshAsync(client.V2Async(method, path[..^1], body));
            }

            await AssertNeedsSshAsync(client.V2Async("GET", "vpn/config"));
            await AssertNeedsSshAsync(client.V2Async("POST", "vpn/engine/file", "x"));
            await AssertNeedsSshAsync(
                client.V2Async("POST", "vpn/engine/release", $$"""{ "version": "1.0.0", "baseUrl": "{{_fleet.Files.Api}}" }""")
            );
            Assert.That((await client.V2Async("PUT", "dashboard", """{ "allowScripts": true }""")).Outcome, Is.EqualTo("403 forbidden"));
        }

        Assert.That((await login.V2Async("PUT", "backup/schedule", Content("""{ "keep": 3 }"""))).Outcome, Is.EqualTo("200"));

        await _site.SetAsync(DashboardMode.WithScripts);

        foreach ((string method, string path, string? body) in requests)
        {
            ApiReply reply = await login.V2Async(method, $"{path}dryRun=true", body);
            Assert.That(reply.Status, Is.EqualTo(200), $"{path} {reply}");
        }

        static async Task AssertNeedsSshAsync(Task<ApiReply> request) =>
            Assert.That((await request).ToString(), Does.StartWith("403 ").And.Contain("needs_ssh"));
    }

    [Test]
    public async Task A_VPN_config_that_would_end_the_admin_URL_needs_force()
    {
        await using EmbeddedFleet fleet = await EmbeddedFleet.StartAsync();
        ApiClient api = fleet.Connect();
        Assert.That((await api.V2Async("PUT", "vpn/template", ConfigWith("""{ "site": { "port": 2053 } }"""))).Status, Is.EqualTo(200));
        var name = new Command { SetAdminName = new SetAdminName { Name = "office.example.com" } };
        await fleet.ServicesOf(0).GetRequiredService<FleetRequests>().SendAsync(name, default);

        foreach (string config in (string[])[ConfigWith("{}"), ConfigWith("""{ "site": { "port": 2054 } }""")])
        {
            Assert.That((await api.V2Async("PUT", "vpn/template?dryRun=true", config)).ToString(), Does.Contain("admin_port_lost"));
            Assert.That((await api.V2Async("PUT", "vpn/template", config)).ToString(), Does.Contain("admin_port_lost"));
        }

        string kept = ConfigWith("""{ "site": { "port": 2053 }, "direct": [".ir"] }""");
        Assert.That((await api.V2Async("PUT", "vpn/template?dryRun=true", kept)).Status, Is.EqualTo(200));
        Assert.That((await api.V2Async("PUT", "vpn/template", $$"""{ "force": true, {{ConfigWith("{}")[1..]}}""")).Status, Is.EqualTo(200));

        static string ConfigWith(string options) =>
            Content($$"""{ "inbounds": [{ "port": "${port}", "protocol": "socks" }], "nexaloak": {{options}} }""");
    }

    private static string Content(string text) => new JsonObject { ["content"] = text }.ToJsonString();

    private string NewKey() => BackupFile.MakeKey(Path.Combine(_fleet.Files.Data, $"{Guid.NewGuid()}.key"));
}
