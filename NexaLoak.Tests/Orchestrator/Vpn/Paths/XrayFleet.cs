using System.Net;
using System.Net.Sockets;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Demo.Processes;
using NexaLoak.Tests.Orchestrator.ControlChannel;
using NexaLoak.Tests.Orchestrator.Subscriptions.Matrix;

namespace NexaLoak.Tests.Orchestrator.Vpn.Paths;

/// <summary>A <see cref="GrowingFleet"/> with Xray, end-to-end checks and a user. All requests lead to one site on loopback.</summary>
internal sealed class XrayFleet(GrowingFleet servers, WebApplication site) : IAsyncDisposable
{
    private const string Page = "the page";

    public GrowingFleet Servers => servers;

    /// <summary>The file with the domain's certificate and key.</summary>
    public string Certificate => Path.Combine(servers.Root, "site.crt");

    public DemoUser User { get; private set; } = null!;

    public static async Task<XrayFleet> StartAsync()
    {
        Core.Require("xray");
        WebApplication site = StubServer.Build();
        site.Run(context => context.Response.WriteAsync(Page));
        await site.StartAsync();
        return new XrayFleet(await GrowingFleet.StartAsync(runsXray: true, "http://site.localhost/"), site);
    }

    public Task<string> RunAsync(string command) => servers.CommandAsync(1, command.Split(' '));

    /// <summary>Sets a preset with further inbounds, and adds the user anna.</summary>
    public async Task ConfigureAsync(string preset, params JsonNode[] inbounds)
    {
        await File.WriteAllTextAsync(Certificate, SelfSigned.Pem(SiteCertificate.Domain, SiteCertificate.Domain));
        await servers.CommandAsync(1, "secrets", "set", "domain-tls", "--file", Certificate);
        JsonNode config = JsonNode.Parse(await RunAsync($"vpn preset {preset} --print"))!;
        Array.ForEach(inbounds, config["inbounds"]!.AsArray().Add);
        config["inbounds"]!.AsArray().Where(one => one!["port"] is not null).ToList().ForEach(one => one!["listen"] = "${address}");
        config["outbounds"]![0]!["settings"] = new JsonObject { ["redirect"] = new Uri(site.Urls.Single()).Authority };
        string file = Path.Combine(servers.Root, "service.json");
        await File.WriteAllTextAsync(file, config.ToJsonString());
        await servers.CommandAsync(1, "vpn", "set", file);
        await RunAsync("vpn rollout --wait");
        User = await DemoUser.AddAsync(Path.Combine(servers.FolderOf(1), "data"), new UserRequest("anna"), default);
    }

    public async Task<string[]> LinksAsync() =>
        [.. (await RunAsync("users show anna")).Split('\n', ' ').Where(word => word.Split("://") is [not "https", _])];

    /// <summary>Fetches a form of the subscription from n1.</summary>
    public async Task<string> SubscribeAsync(string form)
    {
        using SocketsHttpHandler handler = DemoUser.CreateHandler();
        handler.ConnectCallback = async (context, cancellation) =>
        {
            var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
            await socket.ConnectAsync(servers.AddressOf(1), context.DnsEndPoint.Port, cancellation);
            return new NetworkStream(socket, ownsSocket: true);
        };
        using var http = new HttpClient(handler);
        return await http.GetStringAsync(new Uri($"{User.Url}/{form}"));
    }

    /// <summary>The config of an app that has imported one link, in which the domain leads to n1.</summary>
    public JsonObject Import(string link) =>
        new()
        {
            ["outbounds"] = new JsonArray(
                LinkImporter.Import(link.Replace($"@{SiteCertificate.Domain}", $"@{servers.AddressOf(1)}", StringComparison.Ordinal))
            ),
        };

    /// <summary>Runs Xray as a client until a page has loaded, and then fetches a URL through it.</summary>
    public async Task<string> BrowseAsync(JsonNode config, string url = "http://site.test/")
    {
        (Core xray, int port) = (Core.Require("xray"), Alone.FreePort());
        using ProgramRun client = xray.Start(xray.Confine(config, [xray.Socks("socks", port)]), servers.Root);
        using SocketsHttpHandler handler = DemoUser.CreateHandler();
        (handler.Proxy, handler.UseProxy, handler.ConnectCallback) = (new WebProxy($"socks5://127.0.0.1:{port}"), true, null);
        using var http = new HttpClient(handler) { Timeout = TimeSpan.FromSeconds(10) };
        await Eventually.ReadsAsync(LoadAsync, text => text == Page, "a page loads");
        return await http.GetStringAsync(new Uri(url));

        async Task<string> LoadAsync()
        {
            try
            {
                return await http.GetStringAsync(new Uri("http://site.test/"));
            }
            catch (Exception error) when (error is HttpRequestException or TaskCanceledException)
            {
                return string.Join('\n', client.Output.TakeLast(5).Prepend(error.Message));
            }
        }
    }

    public async ValueTask DisposeAsync()
    {
        await servers.DisposeAsync();
        await site.DisposeAsync();
    }
}
