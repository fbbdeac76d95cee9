using System.Net;
using System.Net.Sockets;
using System.Runtime.Versioning;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Features;
using NexaLoak.Orchestrator.Features.Monitoring.Reporting;
using NexaLoak.Orchestrator.Features.Vpn;
using NexaLoak.Orchestrator.Features.Vpn.Accounts;
using NexaLoak.Orchestrator.Features.Vpn.Connections;
using NexaLoak.Orchestrator.Features.Vpn.Rollouts;
using NexaLoak.Orchestrator.Features.Vpn.Running;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Xray.Config;
using NexaLoak.Orchestrator.Xray.Links;
using NexaLoak.Tests.Orchestrator.State;
using NexaLoak.Tests.Orchestrator.Vpn.Keys;
using Raft.Core.Node;

namespace NexaLoak.Tests.Orchestrator.Vpn.Rollouts;

/// <summary>A server's VPN controllers around a fake engine, whose end-to-end check fails while its config has the word "broken".</summary>
/// <remarks>The word "strict" makes it reject only the links that users hold.</remarks>
[UnsupportedOSPlatform("windows")]
internal sealed class RolloutServer : IEndToEndCheck, IHeldLinkCheck, IDomainCertificate, IAsyncDisposable
{
    private readonly Script _engine;
    private readonly EngineKind _kind;
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly FakeLog _log;
    private readonly int _id;
    private readonly TimeProvider _time;
    private ServiceProvider? _node;

    public RolloutServer(FakeLog log, int id, TimeProvider time, bool isXray = false)
    {
        _kind = isXray ? EngineKind.Xray : EngineKind.V2Ray;
        _engine = new Script(isXray ? "echo Xray 26.7.28" : "echo V2Ray 4.34.0");
        (_log, _id, _time) = (log, id, time);
        _listener.Start();
        Host = new FakeHost(_engine.Folder);
    }

    public FakeHost Host { get; }

    /// <summary>Whether the end-to-end check fails with a config.</summary>
    public Predicate<string> IsBroken { get; set; } = configuration => configuration.Contains("broken", StringComparison.Ordinal);

    public FakeRaft Raft { get; private set; } = null!;

    /// <summary>Whether user changes are applied to the running config, instead of building a new one.</summary>
    public bool UpdatesUsersLive { get; init; }

    /// <summary>A connection that the end-to-end check keeps open, if a test connects it.</summary>
    public TcpClient CheckConnection { get; } = new();

    /// <summary>Where the files are that a template names.</summary>
    public string Folder => _engine.Folder;

    public IPEndPoint Endpoint => (IPEndPoint)_listener.LocalEndpoint;

    public VpnReporter Reporter => _node!.GetRequiredService<VpnReporter>();

    public OpenSessions Sessions => _node!.GetRequiredService<OpenSessions>();

    public string Pem => RolloutLog.CertificateOn(_log.State.View.Fleet, $"n{_id}");

    public Task<IReadOnlyList<EndToEndResult>> RunAsync(CancellationToken cancellationToken)
    {
        string failure = IsBroken(Host.Starts[^1]) ? "egress: no answer" : "";
        return Task.FromResult<IReadOnlyList<EndToEndResult>>([new("users", "http://site.test/", failure)]);
    }

    public Task<IReadOnlyList<EndToEndResult>> RunAsync(IReadOnlyList<ClientServer> links, CancellationToken cancellationToken)
    {
        string failure = Host.Starts[^1].Contains("strict", StringComparison.Ordinal) ? "old link: rejected" : "";
        return Task.FromResult<IReadOnlyList<EndToEndResult>>([.. links.Select(link => new EndToEndResult(link.Title, "link", failure))]);
    }

    public Task<IDisposable> PauseAsync(CancellationToken cancellationToken)
    {
        CheckConnection.Dispose();
        return Task.FromResult<IDisposable>(CheckConnection);
    }

    /// <summary>Starts or restarts the node. The engine keeps running.</summary>
    public async Task StartAsync()
    {
        await StopAsync();
        FakeRaft raft = Raft = new FakeRaft(_log, (ulong)_id) { ReadsAsFollower = true };
        raft.Alter(status => status with { IsReady = true, Leader = raft.Id });
        _node = new ServiceCollection()
            .AddLogging()
            .AddVpn(
                new VpnSettings(Endpoint.Port)
                {
                    Run = VpnRun.Child,
                    Engine = _kind,
                    Program = _engine.Program,
                },
                new VpnSite($"n{_id}", IPAddress.Loopback, _engine.Folder, _engine.Folder, [])
                {
                    Machine = () => [],
                    UsersSocket = UpdatesUsersLive ? Path.Combine(Folder, "users.sock") : "",
                }
            )
            .AddController<DocumentAnnouncer>()
            .AddSingleton<IServiceHost>(Host)
            .AddSingleton<IEndToEndCheck>(this)
            .AddSingleton<IHeldLinkCheck>(this)
            .AddSingleton<IDomainCertificate>(this)
            .AddSingleton<IRevisionSecrets>(new KeyLog(_log))
            .AddSingleton<IRaft>(raft)
            .AddSingleton(_log.State)
            .AddSingleton(_time)
            .AddSingleton<FleetProposer>()
            .AddSingleton<ControllerRegistry>()
            .AddSingleton<OpenSessions>()
            .AddSingleton<EngineLoad>()
            .AddSingleton<RunningUsers>()
            .BuildServiceProvider();
        await Task.WhenAll(_node.GetServices<IHostedService>().Select(service => service.StartAsync(CancellationToken.None)));
    }

    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        CheckConnection.Dispose();
        _listener.Dispose();
        _engine.Dispose();
    }

    private async Task StopAsync()
    {
        if (_node is not null)
        {
            await Task.WhenAll(_node.GetServices<IHostedService>().Select(service => service.StopAsync(CancellationToken.None)));
            await _node.DisposeAsync();
        }
    }
}
