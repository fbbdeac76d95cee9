using System.Net;
using System.Text.Json;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using NexaLoak.Tests.Node.Versions;
using NUnit.Framework;
using Raft.Core.Consensus;
using Raft.Core.Hosting;
using Raft.Core.Membership;
using Raft.Core.Node;
using Raft.Core.Storage;
using Raft.Transport.Grpc.Hosting;
using Raft.Transport.Grpc.Security;

namespace NexaLoak.Tests.Hosting.Admin;

/// <summary>Applications with the admin routes on loopback, with TLS between the nodes and their logs in memory.</summary>
/// <param name="founders">The nodes from 1 to this number bootstrap the cluster. Others join it.</param>
internal sealed class AdminNodes(int founders) : IAsyncDisposable
{
    public const string Token = "a-token-for-the-tests";

    private const string ClusterId = "admin";

    private readonly TempDirectory _files = new();
    private readonly ClusterCertificateAuthority _authority = ClusterCertificateAuthority.Create(ClusterId);
    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false, AllowAutoRedirect = false });
    private readonly Dictionary<int, IPEndPoint> _ports = [];
    private readonly Dictionary<int, MemoryStorage> _storages = [];
    private readonly Dictionary<int, (WebApplication App, IPEndPoint Api)> _running = [];

    public LogSink Log { get; } = new();

    public string? AdminToken { get; init; } = Token;

    /// <summary>Peers call the application's own server.</summary>
    public bool SharesServer { get; init; }

    public Action<IRaftBuilder> Register { get; set; } = static raft => raft.UseStateMachine<Notes>();

    public Action<WebApplication> Map { get; set; } = static app => app.MapRaftAdmin();

    public WebApplication this[int node] => _running[node].App;

    public int Leader => (int)Node(_running.Keys.Min()).Status.Leader.Value;

    public int Follower => _running.Keys.First(node => node != Leader);

    public IRaft Node(int node) => this[node].Services.GetRequiredService<IRaft>();

    public string AddressOf(int node) => $"https://{PortOf(node)}";

    /// <summary>Starts the founders, and waits until they are ready.</summary>
    public async Task FoundAsync()
    {
        await StartAsync([.. Enumerable.Range(1, founders)]);
        await UntilReadyAsync();
    }

    public async Task StartAsync(params int[] nodes)
    {
        foreach (int node in nodes)
        {
            IPEndPoint api = LoopbackPort.Reserve();
            _running[node] = (Build(node, api), api);
        }

        await Task.WhenAll(nodes.Select(node => this[node].StartAsync()));
    }

    public async Task StopAsync(params int[] nodes)
    {
        foreach (int node in nodes)
        {
            _running.Remove(node, out (WebApplication App, IPEndPoint) stopped);
            await stopped.App.StopAsync();
            await stopped.App.DisposeAsync();
        }
    }

    public void Wipe(int node) => _storages.Remove(node);

    public Task UntilReadyAsync() =>
        Eventually.Holds(
            () =>
                _running.Keys.All(node => Node(node).Status is { IsReady: true, ClusterIdentity: not 0 } status && IsLeader(status.Leader)),
            "all nodes are ready"
        );

    public async Task<(int Status, byte[] Body)> SendAsync(int node, string method, string path, string? body = null, string? token = Token)
    {
        using var request = new HttpRequestMessage(new HttpMethod(method), $"http://{_running[node].Api}{path}");
        request.Content = body is null ? null : new StringContent(body);
        request.Headers.Authorization = token is null ? null : new("Bearer", token);
        using HttpResponseMessage response = await _http.SendAsync(request);
        return ((int)response.StatusCode, await response.Content.ReadAsByteArrayAsync());
    }

    /// <summary>Sends a request that must end with a status, and returns the JSON of the response.</summary>
    public async Task<JsonElement> ExpectAsync(int status, int node, string method, string path, string? body = null)
    {
        (int actual, byte[] response) = await SendAsync(node, method, path, body);
        var json = JsonElement.Parse(response);
        Assert.That(actual, Is.EqualTo(status), $"{method} {path} {body}: {json}");
        return json;
    }

    public async ValueTask DisposeAsync()
    {
        await StopAsync([.. _running.Keys]);
        _http.Dispose();
        _authority.Dispose();
        _files.Dispose();
        Log.Dispose();
    }

    private bool IsLeader(NodeId leader) => _running.ContainsKey((int)leader.Value) && Node((int)leader.Value).Status.Role == Role.Leader;

    private IPEndPoint PortOf(int node) => _ports.TryGetValue(node, out IPEndPoint? port) ? port : _ports[node] = LoopbackPort.Reserve();

    private WebApplication Build(int node, IPEndPoint api)
    {
        WebApplicationBuilder builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.Logging.AddProvider(Log);
        builder.WebHost.UseKestrelCore();
        builder.WebHost.ConfigureKestrel(kestrel =>
        {
            kestrel.Listen(api);
            if (SharesServer)
            {
                kestrel.ListenRaft(PortOf(node), kestrel.ApplicationServices.GetRequiredService<PeerAuthentication>());
            }
        });
        _storages.TryAdd(node, new MemoryStorage());
        builder.Services.AddRouting().AddSingleton<IRaftStorage>(_storages[node]);
        Register(builder.Services.AddRaft(options => Describe(options, node)).UseGrpcTransport());
        WebApplication app = builder.Build();
        Map(app);
        app.MapRaft();
        return app;
    }

    private void Describe(RaftHostOptions options, int node)
    {
        (options.ClusterId, options.NodeId, options.AdminToken) = (ClusterId, (ulong)node, AdminToken);
        (options.WaitForAllFounders, options.Listen) = (true, SharesServer ? RaftHostOptions.ListenNowhere : null);
        foreach (int peer in Enumerable.Range(1, Math.Max(founders, node)))
        {
            options.Peers[$"{peer}"] = AddressOf(peer);
        }

        // The long timeouts keep a loaded machine from causing an unplanned election.
        options.Consensus = new RaftOptions { ElectionTicks = 40, CheckQuorum = false };
        options.StopTimeout = options.Transport.ConnectTimeout = options.Transport.KeepAliveTimeout = TimeSpan.FromSeconds(30);
        string files = Path.Combine(_files.Path, Path.GetRandomFileName());
        (options.Tls.Certificate, options.Tls.Key, options.Tls.Authority) = ($"{files}.crt", $"{files}.key", $"{files}.ca");
        using NodeCertificate certificate = _authority.IssueNode(new NodeId((ulong)node));
        certificate.Save(options.Tls.Certificate, options.Tls.Key);
        File.WriteAllText(options.Tls.Authority, _authority.Certificate.ExportCertificatePem());
    }
}
