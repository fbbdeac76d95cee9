using System.Collections.Concurrent;
using System.Diagnostics;
using System.Net;
using System.Net.Http.Headers;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Configuration;
using NexaLoak.Orchestrator.Demo.Emulators.Chats;
using NexaLoak.Orchestrator.Demo.Emulators.Cloudflare;
using NexaLoak.Tests.Orchestrator.Api;
using NexaLoak.Tests.Orchestrator.Subscriptions.Site;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Compatibility.Marzban;

/// <summary>A bot and a browser at the admin URL of three real voters, behind Xray with REALITY.</summary>
[Platform("Linux")]
[Long]
public sealed class BotFailoverTests
{
    private const int Users = 1_000;
    private const long Gift = 5 * TimeSpan.SecondsPerDay;
    private const string Config = """
        { "inbounds": [{ "listen": "${address}", "port": "${port}", "protocol": "vless",
            "settings": { "clients": [{ "id": "${user}" }], "decryption": "none" },
            "streamSettings": { "security": "reality",
              "realitySettings": { "target": "${site}", "serverNames": ["${domain}"], "privateKey": "${reality}", "shortIds": [""] } } }],
          "outbounds": [{ "tag": "direct", "protocol": "freedom" }] }
        """;

    private static readonly string[] Names = ["n1", "n2", "n3"];
    private static readonly ParallelOptions Workers = new() { MaxDegreeOfParallelism = 8 };

    private readonly Dictionary<string, ProgramRun> _voters = [];
    private CloudflareEmulator? _cloud;
    private FleetFiles? _files;
    private string _url = "";

    private string[] Published => [.. _cloud!.Records.Where(record => record.Name == AdminVisitor.Name).Select(record => record.Content)];

    [SetUp]
    public async Task StartAsync()
    {
        Prerequisites.Program("xray");
        CloudflareEmulator cloud = _cloud = await Alone.StartCloudAsync();
        _files = new FleetFiles(plan => Alone.Reaching(cloud, plan) with { Nodes = plan.Nodes, VpnPort = Alone.FreePort() });
        foreach (string name in Names)
        {
            JsonNode config = JsonNode.Parse(await File.ReadAllTextAsync(ConfigOf(name)))!;
            (config["vpn"]!["run"], config["vpn"]!["engine"], config["api"]!["listen"]) = ("child", "xray", ApiOf(name).Authority);
            (config["detection"]!["checkTargets"], config["runtimeDirectory"]) = (new JsonArray(), Path.Combine(_files.Root, name));
            await File.WriteAllTextAsync(ConfigOf(name), config.ToJsonString());
            _voters[name] = ProgramRun.StartTree([.. ProgramRun.Nexaloak, "serve", "--config", ConfigOf(name)]);
        }

        await Task.WhenAll(Names.Select(name => Eventually.HoldsAsync(() => Alone.IsServingAsync(ApiOf(name)), $"{name} has a leader")));
        await RunAsync("secrets", "set", "domain-tls", "--file", Write(SelfSigned.Pem("vpn.example.com", "vpn.example.com")));
        await RunAsync("vpn", "set", Write(Config));
        _url = (await RunAsync("dns", "admin", AdminVisitor.Name)).Output[0];
        await RunAsync("secrets", "set", "admin-tls", "--file", Write(SelfSigned.Pem(AdminVisitor.Name, AdminVisitor.Name)));
        await Eventually.Holds(() => Published.Length == Names.Length, "the admin name leads to all voters");
    }

    [TearDown]
    public async Task StopAsync()
    {
        _voters.Values.ToList().ForEach(voter => voter.Dispose());
        _files?.Dispose();
        await (_cloud?.DisposeAsync() ?? ValueTask.CompletedTask);
    }

    [Test]
    public async Task A_bot_that_ignores_errors_damages_no_account_while_the_leader_is_killed()
    {
        string token = (await RunAsync("tokens", "add", "shop", "--scope", "users")).Output[0];
        foreach (string name in Names)
        {
            using HttpClient one = Connect(token, AddressOf(name));
            await Eventually.HoldsAsync(async () => await CallAsync(one, "GET", "admin") is not null, $"{name} serves the admin URL");
            Assert.That((await one.GetAsync($"{_url}/api/v2/users")).StatusCode, Is.EqualTo(HttpStatusCode.NotFound));
        }

        long expire = DateTimeOffset.UtcNow.AddDays(30).ToUnixTimeSeconds();
        using HttpClient seller = Connect(token, [.. Names.Select(AddressOf)]);
        await Parallel.ForAsync(0, Users, Workers, async (number, _) =>
            Assert.That(await CallAsync(seller, "POST", "user", new() { ["username"] = $"u{number}", ["expire"] = expire }), Is.Not.Null)
        );

        // The worst case: the bot's resolver keeps the leader's address in first place.
        using var status = new StatusClient(Eventually.Limit);
        NodeStatus seen = await Eventually.ReadsAsync(
            () => status.GetAsync(ApiOf("n1"), default),
            one => one.Leader is not null,
            "a leader"
        );
        string leader = seen.Leader!;
        using HttpClient bot = Connect(token, [.. Names.OrderBy(name => name != leader).Select(AddressOf)]);
        ConcurrentDictionary<string, (long Begun, long Ended)> extended = [];
        Task gifts = Parallel.ForAsync(0, Users, Workers, async (number, _) =>
        {
            long begun = Stopwatch.GetTimestamp();
            long read = (long?)(await CallAsync(bot, "GET", $"user/u{number}"))?["expire"] ?? DateTimeOffset.UtcNow.ToUnixTimeSeconds();
            if (await CallAsync(bot, "PUT", $"user/u{number}", new() { ["expire"] = read + Gift }) is not null)
            {
                extended[$"u{number}"] = (begun, Stopwatch.GetTimestamp());
            }
        });
        await Eventually.Holds(() => extended.Count >= Users / 5 || gifts.IsCompleted, "the bot is at work");
        long killed = Stopwatch.GetTimestamp();
        _voters[leader].Kill();
        long dead = Stopwatch.GetTimestamp();
        await gifts;

        Dictionary<string, long> gained = (await CallAsync(bot, "GET", "users"))!["users"]!
            .AsArray()
            .ToDictionary(user => (string)user!["username"]!, user => (long)user!["expire"]! - expire);
        TimeSpan outage = Stopwatch.GetElapsedTime(killed, extended.Values.Where(one => one.Begun > dead).Min(one => one.Ended));
        await TestContext.Progress.WriteLineAsync($"{extended.Count} of {Users} extended; outage {outage.TotalSeconds:0.0} s");
        Assert.That(gained.Values, Has.Exactly(Users).AnyOf(0L, Gift), "no account is damaged");
        Assert.That(extended.Keys.Select(name => gained[name]), Is.All.EqualTo(Gift));
        Assert.That(extended, Has.Count.GreaterThan(Users * 9 / 10));
        Assert.That(outage, Is.LessThan(TimeSpan.FromSeconds(30)));
        await Eventually.Holds(() => !Published.Contains(AddressOf(leader).ToString()), "the lost voter leaves DNS");
    }

    [Test]
    public async Task A_login_and_a_repeated_edit_survive_the_loss_of_the_leader()
    {
        ProgramResult enabled = await RunAsync("dashboard", "enable");
        Assert.That(enabled.Text, Does.Contain($"{_url}/#log-in/").And.Contain("█"));
        string[] link = (await RunAsync("dashboard", "--name", "anna", "--scope", "users")).Output[^1].Trim().Split("#log-in/");
        ApiClient Browser(string token, params string[] voters) =>
            new(new Uri(link[0]), token, AdminVisitor.Create([.. voters.Select(AddressOf)]));
        foreach (string name in Names)
        {
            using HttpClient one = AdminVisitor.Create(AddressOf(name));
            await Eventually.HoldsAsync(() => ServesAsync(one), $"{name} serves the page");
        }

        await using ChatEmulator chats = await ChatEmulator.StartAsync(CancellationToken.None);
        await RunAsync("alerts", "set", Write(chats.Document));
        chats.Write("/login");
        await Eventually.Holds(
            () => chats.Replies.Any(reply => reply.Text.Contains(link[0], StringComparison.Ordinal)),
            "the bot sends a link"
        );
        Assert.That((await RunAsync("tokens", "list")).Output, Has.One.Match("^link-telegram-.*: read, operate;"));

        using ApiClient second = Browser("", "n2"),
            third = Browser("", "n3");
        string code = $$"""{ "code": "{{link[1]}}" }""";
        string token = (string)(await second.V2Async("POST", "login", code)).Json["token"]!;
        Assert.That((await third.V2Async("POST", "login", code)).Outcome, Is.EqualTo("401 unauthorized"), "no other voter takes it again");
        using ApiClient reader = Browser(token, "n3");
        string leader = (string)(await reader.V2Async("GET", "status")).Json["leader"]!;
        using ApiClient anna = Browser(token, [.. Names.OrderBy(name => name != leader)]);
        await anna.V2Async("POST", "users", """{ "name": "bob", "quotaBytes": 1000 }""");
        Assert.That((await ExtendAsync()).Status, Is.EqualTo(200));

        _voters[leader].Kill();

        await Eventually.HoldsAsync(async () => (await ExtendAsync()).Status == 200, "another voter answers the retry");
        Assert.That((long?)(await anna.V2Async("GET", "users/bob")).Json["quotaBytes"], Is.EqualTo(1001));

        Task<ApiReply> ExtendAsync() => anna.V2Async("POST", "users/bob/extend", """{ "bytes": 1 }""", key: "edit");

        // The handshake fails until the site has the certificate.
        async Task<bool> ServesAsync(HttpClient client)
        {
            try
            {
                return (await client.GetStringAsync(link[0])).Contains("<html", StringComparison.Ordinal);
            }
            catch (HttpRequestException)
            {
                return false;
            }
        }
    }

    private static IPAddress AddressOf(string name) => IPAddress.Parse($"127.0.0.{name[1]}");

    private static HttpClient Connect(string token, params IPAddress[] addresses)
    {
        HttpClient client = AdminVisitor.Create(addresses);
        client.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue("Bearer", token);
        return client;
    }

    // Null for every failure.
    private async Task<JsonNode?> CallAsync(HttpClient client, string method, string path, JsonObject? body = null)
    {
        using var request = new HttpRequestMessage(new HttpMethod(method), $"{_url}/api/{path}");
        request.Content = new StringContent(body?.ToJsonString() ?? "");
        try
        {
            using HttpResponseMessage response = await client.SendAsync(request);
            return response.IsSuccessStatusCode ? JsonNode.Parse(await response.Content.ReadAsStringAsync()) : null;
        }
        catch (HttpRequestException)
        {
            return null;
        }
    }

    private Uri ApiOf(string name) => new($"http://{AddressOf(name)}:{_files!.Api.Port}");

    private string ConfigOf(string name) => Path.Combine(_files!.Fleet, name, FleetFolder.ConfigurationFile);

    private string Write(string text)
    {
        string file = Path.Combine(_files!.Root, "input");
        File.WriteAllText(file, text);
        return file;
    }

    private async Task<ProgramResult> RunAsync(params string[] command)
    {
        ProgramResult result = await ProgramRun.RunAsync([.. command, "--config", ConfigOf("n1")]);
        result.Require(string.Join(' ', command));
        return result;
    }
}
