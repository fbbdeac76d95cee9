using System.Text.Json.Nodes;
using NexaLoak.Tests.Orchestrator.Access;
using NexaLoak.Tests.Orchestrator.Api;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Dashboard;

/// <summary>Gives each test a new fleet with a VPN config, and a phone's browser for its admin URL.</summary>
[Platform("Linux")]
internal abstract class BrowserFleet
{
    private const string Config = """
        { "inbounds": [{ "tag": "main", "port": 8443, "protocol": "vmess", "settings": { "clients": [{ "id": "${user}" }] } }] }
        """;

    private readonly Stack<IAsyncDisposable> _started = [];

    protected Browser Browser { get; private set; } = null!;

    protected EmbeddedFleet Fleet { get; private set; } = null!;

    protected RemoteDashboard Site { get; private set; } = null!;

    protected DashboardDriver Page { get; private set; } = null!;

    [SetUp]
    public async Task StartAsync()
    {
        Prerequisites.Require(File.Exists(DashboardDriver.AxePath), "axe-core", "Run: npm ci --prefix .ci/linters");
        _started.Push(Fleet = await EmbeddedFleet.StartAsync(hasAdminSocket: true));
        _started.Push(Site = new RemoteDashboard(Fleet));
        _started.Push(Browser = await Browser.StartAsync());
        Page = new DashboardDriver(Browser, 390);
        await Site.StartAsync();
        await PutConfigAsync("vpn/template", Config);
    }

    [TearDown]
    public async Task StopAsync()
    {
        while (_started.TryPop(out IAsyncDisposable? part))
        {
            await part.DisposeAsync();
        }
    }

    protected async Task LogInAsync(string request = "{}") =>
        await Page.OpenAsync(new Uri(Site.Url, $"#log-in/{JsonNode.Parse(await Site.CreateCodeAsync(request))!["code"]}"));

    protected Task PutConfigAsync(string path, string content) =>
        CallAsync("PUT", path, new JsonObject { ["content"] = content }.ToJsonString());

    protected async Task<JsonNode> CallAsync(string method, string path, string? body = null, string? token = null)
    {
        ApiReply reply = await Fleet.Connect(token: token).V2Async(method, path, body);
        Assert.That(reply.Status, Is.InRange(200, 201), $"{path}: {reply}");
        return reply.Json;
    }
}
