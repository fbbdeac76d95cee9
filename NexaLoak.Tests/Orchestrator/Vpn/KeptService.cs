using System.Net;
using System.Runtime.Versioning;
using Microsoft.Extensions.Logging.Abstractions;
using NexaLoak.Orchestrator.Features.Vpn;
using NexaLoak.Orchestrator.Features.Vpn.Accounts;
using NexaLoak.Orchestrator.Features.Vpn.Connections;
using NexaLoak.Orchestrator.Features.Vpn.Engines;
using NexaLoak.Orchestrator.Features.Vpn.Planning;
using NexaLoak.Orchestrator.Features.Vpn.Running;
using NexaLoak.Orchestrator.Processes;
using NexaLoak.Orchestrator.Xray.Config;
using NexaLoak.Tests.Orchestrator.State;

namespace NexaLoak.Tests.Orchestrator.Vpn;

/// <summary>One run of a node, as far as it keeps its service. Nothing requests a restart or another version.</summary>
[UnsupportedOSPlatform("windows")]
internal sealed class KeptService : IAsyncDisposable
{
    private readonly ChildLauncher _launcher = new();
    private readonly EngineSupervisor _service;
    private readonly VpnConfigController _documents;

    /// <param name="engine">Stands in for V2Ray; its folder is the node's.</param>
    /// <param name="raft">The node, with or without a leader.</param>
    /// <param name="log">What the fleet has agreed on.</param>
    /// <param name="clock">Paces the looks at the document; the test's own clock by default.</param>
    public KeptService(Script engine, FakeRaft raft, FakeLog log, TimeProvider? clock = null)
    {
        VpnSettings settings = new(443) { Run = VpnRun.Child, Program = engine.Program };
        var site = new VpnSite("n1", IPAddress.Loopback, engine.Folder, engine.Folder, []) { Machine = () => Addresses };
        var certificate = new CertificateFile(site, Certificate);
        Host = new FakeHost(engine.Folder);
        Reporter = new VpnReporter(settings);
        _service = new EngineSupervisor(settings, Host, Reporter, Time, NullLogger<EngineSupervisor>.Instance);
        var sessions = new OpenSessions(Time, NullLogger<OpenSessions>.Instance);
        var shelf = new EngineShelf(settings, site, _launcher, log.State);
        var configurator = new VpnConfigurator(settings, site, _launcher, shelf, certificate, Time);
        var trial = new ConfigurationTrial(site, Host, _service, Time);
        var users = new RunningUsers(
            settings, site, Host, _service, sessions, new(sessions, Time, NullLogger<EngineLoad>.Instance), Time,
            NullLogger<RunningUsers>.Instance);
        _documents = new VpnConfigController(
            site,
            new(site, configurator, certificate, Host, _service, trial, users, Reporter, clock ?? Time, NullLogger<ConfigApplier>.Instance),
            versions: null!,
            users,
            drain: null!,
            new PlannerInbox(),
            certificate,
            Host,
            _service,
            trial,
            raft,
            log.State,
            clock ?? Time,
            NullLogger<VpnConfigController>.Instance);
    }

    public FakeHost Host { get; }

    public VpnReporter Reporter { get; }

    /// <summary>The certificate of the service's domain.</summary>
    public FakeCertificate Certificate { get; } = new();

    public ManualTimeProvider Time { get; } = new();

    /// <summary>What the machine itself has.</summary>
    public IReadOnlyList<IPAddress> Addresses { get; set; } = [];

    public async Task StartAsync()
    {
        await _service.StartAsync(CancellationToken.None);
        await _documents.StartAsync(CancellationToken.None);
    }

    public async ValueTask DisposeAsync()
    {
        await _documents.StopAsync(CancellationToken.None);
        await _service.StopAsync(CancellationToken.None);
        _documents.Dispose();
        _service.Dispose();
        _launcher.Dispose();
    }
}
