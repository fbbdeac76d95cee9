using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using NexaLoak.Orchestrator;
using NexaLoak.Orchestrator.Api.Access;
using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Features.Subscriptions.Site;
using NexaLoak.Orchestrator.Features.Vpn.Running;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Xray.Server;
using NexaLoak.Tests.Orchestrator.Api;
using NexaLoak.Tests.Orchestrator.Subscriptions.Site;

namespace NexaLoak.Tests.Orchestrator.Access;

/// <summary>A real voter behind a real site, at the admin URL.</summary>
internal sealed class RemoteDashboard(EmbeddedFleet fleet) : IAsyncDisposable
{
    private readonly SiteFiles _files = new();
    private readonly List<IDisposable> _clients = [];
    private WebApplication? _site;

    public Uri Url { get; } = new($"https://{AdminVisitor.Name}:{Alone.FreePort()}/0123456789abcdef/");

    public async Task StartAsync(params string[] peers)
    {
        string config = _files.Merge($$"""{ "port": {{Url.Port}}, "listen": "127.0.0.1" }""").ToJsonString();
        string pem = SelfSigned.Pem(AdminVisitor.Name, AdminVisitor.Name);
        var admin = new AdminSiteSettings(AdminVisitor.Name, Url.AbsolutePath.Trim('/'), pem, AdminSocket.PathIn(fleet.Files.Data), peers);
        await File.WriteAllTextAsync(AdminSiteSettings.FileIn(_files.Server.RuntimeDirectory), admin.ToJson());
        _site = SiteServer.Build(SiteSettings.In(config)!, _ => { });
        await _site.StartAsync();
        await SetAsync(DashboardMode.On);
    }

    public Task SetAsync(DashboardMode mode) =>
        fleet.ServicesOf(0).GetRequiredService<FleetRequests>().SendAsync(new Command { SetDashboard = new() { Mode = mode } }, default);

    public HttpClient Browser(params (string Name, string Value)[] headers)
    {
        HttpClient http = AdminVisitor.Create(IPAddress.Loopback);
        Array.ForEach(headers, header => http.DefaultRequestHeaders.Add(header.Name, header.Value));
        _clients.Add(http);
        return http;
    }

    /// <summary>A client whose requests reach the node as the site passes on those from an address.</summary>
    public HttpClient AtSocket(string address) =>
        new(LocalSocket.HandlerFor(AdminSocket.PathIn(fleet.Files.Data)))
        {
            DefaultRequestHeaders = { { AdminSocket.VisitorHeader, address } },
        };

    public ApiClient Connect(string token = "", params (string Name, string Value)[] headers) => new(Url, token, Browser(headers));

    /// <summary>The body that logs in with a new link.</summary>
    public async Task<string> CreateCodeAsync(string request = "{}") =>
        $$"""{ "code": "{{(await fleet.Connect().V2Async("POST", "login-links", request)).Json["code"]}}" }""";

    public async Task<string> LogInAsync(string request = "{}") =>
        (string)(await Connect().V2Async("POST", "login", await CreateCodeAsync(request))).Json["token"]!;

    public async ValueTask DisposeAsync()
    {
        _clients.ForEach(client => client.Dispose());
        await (_site?.DisposeAsync() ?? ValueTask.CompletedTask);
        _files.Dispose();
    }
}
