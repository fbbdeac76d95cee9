using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Raft.Core.Groups;
using Raft.Core.Node;
using Raft.Storage.Faster;
using Raft.Transport.Grpc.Hosting;

namespace NexaLoak.Tests.Groups.Hosted;

/// <summary>Three hosted nodes with groups of <see cref="Ballast"/> and sessions, on gRPC and files.</summary>
internal sealed class GrpcGroupCluster : IAsyncDisposable
{
    private readonly TempDirectory _root = new();
    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false });
    private readonly Dictionary<int, WebApplication> _apps = [];

    public GrpcGroupCluster() => Addresses = new(Listeners);

    public Dictionary<int, IPEndPoint> Listeners { get; } =
        Enumerable.Range(1, 3).ToDictionary(static node => node, static _ => LoopbackPort.Reserve());

    /// <summary>Where the others reach each node.</summary>
    public Dictionary<int, IPEndPoint> Addresses { get; }

    public List<string> Settings { get; } = [];

    public string Root => _root.Path;

    public RaftGroups this[int node] => _apps[node].Services.GetRequiredService<RaftGroups>();

    public IRaft Catalog(int node) => _apps[node].Services.GetRequiredService<IRaft>();

    public async Task StartAsync(params int[] nodes)
    {
        foreach (int node in nodes)
        {
            _apps.Add(node, Build(node));
            await _apps[node].StartAsync();
        }
    }

    public async Task StopAsync(params int[] nodes)
    {
        foreach (int node in nodes)
        {
            _apps.Remove(node, out WebApplication? app);
            await app!.StopAsync();
            await app.DisposeAsync();
        }
    }

    public void Wipe(params int[] nodes) => Array.ForEach(nodes, node => TempDirectory.Delete(Path.Combine(Root, $"{node}")));

    public Task WhenReadyAsync(params int[] nodes) =>
        Task.WhenAll(
            nodes.Select(node =>
                Eventually.ReadsAsync(() => ProbeAsync(node), static answer => answer.Passes, $"/readyz passes on node {node}")
            )
        );

    public WebApplication Build(int node)
    {
        WebApplicationBuilder builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        builder.Configuration.AddCommandLine([
            "Raft:ClusterId=groups",
            $"Raft:NodeId={node}",
            $"Raft:Listen={Listeners[node]}",
            "Raft:WaitForAllFounders=true",
            "Raft:Transport:AllowPlaintextOnLoopback=true",
            "Raft:GrowThreadPool=false",
            $"Raft:Groups:Timeout={Eventually.Limit}",
            .. Addresses.Select(static peer => $"Raft:Peers:{peer.Key}=http://{peer.Value}"),
            .. Settings,
        ]);
        builder
            .Services.AddRaft(builder.Configuration.GetSection("Raft"))
            .UseFasterGroupStorage(Path.Combine(Root, $"{node}"))
            .UseGrpcTransport()
            .UseGroups<Ballast>(sessions: true);
        WebApplication app = builder.Build();
        try
        {
            app.MapRaft();
            app.MapRaftProbes();
            return app;
        }
        catch
        {
            ((IDisposable)app).Dispose();
            throw;
        }
    }

    public async ValueTask DisposeAsync()
    {
        await StopAsync([.. _apps.Keys]);
        _http.Dispose();
        _root.Dispose();
    }

    private async Task<(bool Passes, string Reason)> ProbeAsync(int node)
    {
        string api = _apps[node].Urls.Single(static url => url.StartsWith("http://127.0.0.1:", StringComparison.Ordinal));
        using HttpResponseMessage response = await _http.GetAsync($"{api}/readyz");
        return (response.IsSuccessStatusCode, await response.Content.ReadAsStringAsync());
    }
}
