using Google.Protobuf;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Api.Access;
using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Compatibility.ApiV1;
using NexaLoak.Orchestrator.Compatibility.EtherGuard;
using NexaLoak.Orchestrator.Features;
using NexaLoak.Orchestrator.Features.Mesh;
using NexaLoak.Orchestrator.Features.Mesh.Guests;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Mesh;
using NexaLoak.Orchestrator.Fleet.Secrets;
using NexaLoak.Orchestrator.Hosting;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Tests.Orchestrator.State;
using Raft.Core.Membership;
using Raft.Core.Node;

namespace NexaLoak.Tests.Orchestrator.Compatibility.EtherGuard;

/// <summary>The mesh's routes, the manage API among them, on a real port, over a fleet of two servers with a mesh, without the network itself.</summary>
internal sealed class ManageNode : IAsyncDisposable
{
    private readonly WebApplication _app;
    private readonly FakeSecrets _secrets = new();
    private readonly RecentLog _log = new(TimeProvider.System);

    private ManageNode(string settings)
    {
        _secrets.Texts[SecretNames.ManageApi] = settings;
        var raft = new FakeRaft(Log);
        raft.Lead(1);
        Log.AddHealthyNodes(2);
        Log.Send(FleetBuilder.Agree());
        Log.Send(new Command { SetMesh = new SetMesh { IsOn = true, Settings = new MeshSettings().ToRecord(), Secret = Key(7) } });
        Log.Send(new Command { ReportMesh = new ReportMesh { Key = Key(1), Links = { new MeshLinkRecord { To = 2, LatencyUs = 2_000 } } } }, proposer: 1);
        Log.Send(new Command { ReportMesh = new ReportMesh { Key = Key(2), Links = { new MeshLinkRecord { To = 1, LatencyUs = 1_500 } } } }, proposer: 2);

        WebApplicationBuilder builder = WebApplication.CreateBuilder();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        NodeLogging.Configure(builder.Logging.ClearProviders(), LogFormat.Text);
        builder.Logging.AddProvider(_log);
        builder.Services.AddSingleton(Log.State).AddSingleton<IRaft>(raft).AddSingleton<IFleetSecrets>(_secrets).AddSingleton(TimeProvider.System)
            .AddSingleton(new NodeDescription("c1", "n1", "vpn.example.com", "example.com", Path.GetTempPath(), "", new Dictionary<NodeId, string>()))
            .AddSingleton<FleetProposer>().AddSingleton<FleetRequests>().AddSingleton(new FloodGuard(new ManualTimeProvider())).AddSingleton<Gate>()
            .AddSingleton<FleetUpdates>().AddSingleton<RequestPipeline>()
            .AddSingleton<MeshService>().AddSingleton<GuestService>().AddSingleton<ManageSettingsReader>().AddSingleton<MeshMessenger>();
        _app = builder.Build();
        _app.MapMesh();
        _app.MapManage();
        _app.MapApiV1();
    }

    /// <summary>What the fleet was told.</summary>
    public FakeLog Log { get; } = new();

    public FleetData Fleet => Log.State.View.Fleet;

    public string Api => _app.Urls.Single();

    /// <summary>All that was logged, by the filters that real nodes have.</summary>
    public string Logged => string.Join('\n', _log.Lines);

    public static async Task<ManageNode> StartAsync(string settings)
    {
        var node = new ManageNode(settings);
        await node._app.StartAsync();
        return node;
    }

    /// <summary>Runs a line of EtherGuard's documentation against this node, by the real curl.</summary>
    public async Task<(int Status, string Body)> RunAsync(string line)
    {
        string script = line.Replace("http://127.0.0.1:3456", Api, StringComparison.Ordinal).Replace("curl ", "curl -sS -w '\\n%{http_code}' ", StringComparison.Ordinal);
        string said = (await ProgramRun.CheckAsync("bash", "-c", script)).TrimEnd();
        int end = said.LastIndexOf('\n');
        return (int.Parse(said[(end + 1)..], System.Globalization.CultureInfo.InvariantCulture), said[..end].TrimEnd());
    }

    public ValueTask DisposeAsync() => _app.DisposeAsync();

    private static ByteString Key(int value) => ByteString.CopyFrom(Enumerable.Repeat((byte)value, 32).ToArray());
}
