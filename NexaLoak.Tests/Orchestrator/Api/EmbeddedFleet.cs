using System.Net;
using System.Text.Json.Nodes;
using Google.Protobuf;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using NexaLoak.Orchestrator.Api.Access;
using NexaLoak.Orchestrator.Api.Operator;
using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Configuration;
using NexaLoak.Orchestrator.Demo.Emulators.Cloudflare;
using NexaLoak.Orchestrator.Features;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Access;
using NexaLoak.Orchestrator.Hosting;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Tests.Orchestrator.Api;

/// <summary>Real voters in the test's process, so that a test can see their state and their route tables.</summary>
internal sealed class EmbeddedFleet : IAsyncDisposable
{
    private readonly NodeConfiguration[] _configurations;
    private readonly WebApplication?[] _nodes;
    private readonly List<ApiClient> _clients = [];
    private readonly IReadOnlyList<TimeProvider>? _clocks;
    private Action<Command>? _observe;
    private bool _hasAdminSocket;
    private string _adminToken = "";

    private EmbeddedFleet(CloudflareEmulator cloud, int voters, IReadOnlyList<TimeProvider>? clocks)
    {
        _clocks = clocks;
        Cloudflare = cloud;
        Files = new FleetFiles(plan => Alone.Reaching(cloud, plan) with { Nodes = [.. plan.Nodes.Take(voters)] });
        _nodes = new WebApplication?[voters];
        _configurations =
        [
            .. from number in Enumerable.Range(1, voters)
            let configuration = NodeConfigurationReader.Read(Path.Combine(Files.Fleet, $"n{number}", FleetFolder.ConfigurationFile))
            select configuration with
            {
                Api = new IPEndPoint(IPAddress.Loopback, Alone.FreePort()),
                LogLevel = LogLevel.Error,
            },
        ];
    }

    public CloudflareEmulator Cloudflare { get; }

    public FleetFiles Files { get; }

    /// <summary>The state of the first voter that runs.</summary>
    public FleetData State => Node.Services.GetRequiredService<FleetState>().View.Fleet;

    public byte[] Snapshot => FleetSnapshotCodec.Encode(new FleetView(0, State)).ToByteArray();

    public IEnumerable<ApiOperation> Operations => Node.Mapped<ApiOperation>().Distinct();

    public WebApplication Node => _nodes.First(node => node is not null)!;

    public IServiceProvider ServicesOf(int voter) => _nodes[voter]!.Services;

    /// <summary>Starts a fleet. The observer gets each command that a voter proposes; see <see cref="ProposalSpy"/>.</summary>
    public static async Task<EmbeddedFleet> StartAsync(
        int voters = 1,
        IReadOnlyList<TimeProvider>? clocks = null,
        Action<Command>? observe = null,
        Action<FleetFiles>? prepare = null,
        bool hasAdminSocket = false
    )
    {
        var fleet = new EmbeddedFleet(await Alone.StartCloudAsync(), voters, clocks)
        {
            _observe = observe,
            _hasAdminSocket = hasAdminSocket,
        };
        try
        {
            prepare?.Invoke(fleet.Files);
            await Task.WhenAll(Enumerable.Range(0, voters).Select(fleet.StartNodeAsync));
            await Eventually.Holds(
                () => RequestCommands.AreRecorded(fleet.State) && fleet.State.Nodes.Count == voters,
                "the fleet has formed"
            );
            fleet._adminToken = await fleet.CreateTokenAsync("test", "admin");
            return fleet;
        }
        catch (Exception)
        {
            await fleet.DisposeAsync();
            throw;
        }
    }

    /// <summary>Creates a token, and waits until every voter knows it.</summary>
    public async Task<string> CreateTokenAsync(string name, string scopes)
    {
        using var root = new OperatorClient(Files.Data);
        string token = await root.PostAsync($"tokens/{name}?scopes={scopes}&perSecond=100000", "", CancellationToken.None);
        await Eventually.Holds(
            () => _nodes.All(node => node?.Services.GetRequiredService<FleetState>().View.Fleet.Access.Tokens.ContainsKey(name) ?? true),
            "all voters know the token"
        );
        return token;
    }

    /// <summary>A client of a voter. It has the admin token by default, and none for an empty one.</summary>
    public ApiClient Connect(int voter = 0, string? token = null)
    {
        _clients.Add(new ApiClient(new Uri($"http://{_configurations[voter].Api}/"), token ?? _adminToken));
        return _clients[^1];
    }

    public async Task<JsonNode> DocumentAsync(string version) => (await Connect().SendAsync("GET", $"api/{version}/openapi.json")).Json;

    public async Task StartNodeAsync(int voter)
    {
        NodeConfiguration configuration = _configurations[voter];
        Directory.CreateDirectory(configuration.DataDirectory);
        var standing = new Standing(configuration.DataDirectory, isFounder: true, configuration.Tls.Certificate);
        WebApplication node = NodeServices.Build(configuration, standing, LogFormat.Json, _clocks?[voter]);
        _nodes[voter] = node;
        NodeServices.Map(node);
        if (_observe is not null)
        {
            ProposalSpy.Attach(node.Services, _observe);
        }

        // A node opens it by itself only if it runs an engine.
        if (_hasAdminSocket)
        {
            node.Services.GetRequiredService<IOptions<KestrelServerOptions>>()
                .Value.ListenAdmin(AdminSocket.PathIn(configuration.DataDirectory));
        }

        OperatorSocket.Clear(OperatorSocket.PathIn(configuration.DataDirectory));
        await node.StartAsync();
    }

    /// <summary>Sets <c>detection.contactTimeoutMs</c> for each voter's next start.</summary>
    public void SetContactTimeout(TimeSpan timeout)
    {
        foreach ((int voter, NodeConfiguration configuration) in _configurations.Index())
        {
            _configurations[voter] = configuration with { Detection = configuration.Detection with { ContactTimeout = timeout } };
        }
    }

    /// <summary>Stops all voters, and starts one for each address, as after an edit of <c>address</c>.</summary>
    public async Task RestartAtAsync(string[] addresses)
    {
        await Task.WhenAll(Enumerable.Range(0, _nodes.Length).Select(StopNodeAsync));
        foreach ((int voter, string address) in addresses.Index())
        {
            _configurations[voter] = (_configurations[voter] with { Address = IPAddress.Parse(address) }).Located(new LocalAddresses());
            await StartNodeAsync(voter);
        }
    }

    public async Task StopNodeAsync(int voter)
    {
        if (_nodes[voter] is { } node)
        {
            _nodes[voter] = null;

            // The host's own timeout is shorter than a stall of a loaded machine.
            node.Services.GetRequiredService<IOptions<HostOptions>>().Value.ShutdownTimeout = Eventually.Limit;
            await node.StopAsync();
            await node.DisposeAsync();
        }
    }

    public async ValueTask DisposeAsync()
    {
        _clients.ForEach(client => client.Dispose());
        await Task.WhenAll(Enumerable.Range(0, _nodes.Length).Select(StopNodeAsync));
        Files.Dispose();
        await Cloudflare.DisposeAsync();
    }
}
