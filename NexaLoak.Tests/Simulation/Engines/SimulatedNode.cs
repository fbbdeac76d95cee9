using System.Net;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Features;
using NexaLoak.Orchestrator.Features.Edge;
using NexaLoak.Orchestrator.Features.Health;
using NexaLoak.Orchestrator.Features.Health.Checks;
using NexaLoak.Orchestrator.Features.Monitoring.Reporting;
using NexaLoak.Orchestrator.Features.Relays;
using NexaLoak.Orchestrator.Features.Vpn;
using NexaLoak.Orchestrator.Features.Vpn.Accounts;
using NexaLoak.Orchestrator.Features.Vpn.Connections;
using NexaLoak.Orchestrator.Features.Vpn.Engines;
using NexaLoak.Orchestrator.Features.Vpn.Planning;
using NexaLoak.Orchestrator.Features.Vpn.Rollouts;
using NexaLoak.Orchestrator.Features.Vpn.Running;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Processes;
using NexaLoak.Orchestrator.Xray.Config;
using NexaLoak.Tests.Orchestrator.Relays;
using NexaLoak.Tests.Orchestrator.State;
using NexaLoak.Tests.Orchestrator.Vpn;
using Raft.Core.Node;

namespace NexaLoak.Tests.Simulation.Engines;

/// <summary>One run of the leader n1, with every controller that can restart a process.</summary>
internal sealed class SimulatedNode : IAsyncDisposable
{
    private readonly CancellationTokenSource _stop = new();
    private readonly Timeline _timeline;
    private readonly ServiceProvider _services;
    private readonly Task _run;

    public SimulatedNode(Timeline timeline, Machine machine, FakeLog log)
    {
        _timeline = timeline;
        var raft = new FakeRaft(log);
        raft.Lead(term: 1);
        raft.Alter(status => status with { IsReady = true });
        var endpoints = new EngineEndpoints(timeline, machine);
        IServiceCollection services = new ServiceCollection()
            .AddLogging(logging => logging.AddProvider(timeline))
            .AddSingleton(timeline)
            .AddSingleton(machine)
            .AddSingleton(endpoints)
            .AddSingleton(log.State)
            .AddSingleton(
                new VpnSettings(443)
                {
                    Run = VpnRun.Child,
                    Engine = EngineKind.Xray,
                    Program = machine.Program,
                }
            )
            .AddSingleton(SiteOf(machine))
            .AddSingleton<TimeProvider>(timeline.Time)
            .AddSingleton<IRaft>(raft)
            .AddSingleton<IProgramRunner>(machine)
            .AddSingleton<IStepChecks>(endpoints)
            .AddSingleton<IInboundConnections>(endpoints)
            .AddSingleton<IDomainCertificate, FakeCertificate>()
            .AddSingleton<IServiceHost, EngineHost>()
            .AddSingleton<IVpnReporter>(all => all.GetRequiredService<VpnReporter>())
            .AddSingleton(new CheckOptions())
            .AddSingleton<CertificateFile>()
            .AddSingleton<ConfigApplier>()
            .AddSingleton<ConfigurationTrial>()
            .AddSingleton<EngineLoad>()
            .AddSingleton<PlannerInbox>()
            .AddSingleton<EngineShelf>()
            .AddSingleton<FleetProposer>()
            .AddSingleton<OpenSessions>()
            .AddSingleton<RunningUsers>()
            .AddSingleton<VersionTrial>()
            .AddSingleton<VpnConfigurator>()
            .AddSingleton<VpnReporter>();
        Type[] controllers = [.. EngineControllers, typeof(VpnRolloutController), typeof(EngineRollout), typeof(DocumentAnnouncer)];
        Array.ForEach(controllers, type => services.AddSingleton(type));
        AddCompanions(services, timeline, machine, log, raft);
        _services = services.BuildServiceProvider();

        Get<OpenSessions>().Follow(endpoints);
        Get<RunningUsers>().Connect = (_, _) => endpoints;
        Get<EngineWatchdog>().Probe = (_, options, _, token) => endpoints.CallAsync(options.AnswerTimeout, token);

        // Xray measures the site when it starts.
        machine.Site.MayStop = () => Get<EngineSupervisor>().IsStarting;
        Faults =
        [
            new(timeline, machine.Site, Get<SiteSupervisor>().Health),
            new(timeline, machine.Proxy, Get<EdgeSupervisor>().Health),
            new(timeline, machine.Relay, Get<ReverseRelaySupervisor>().Health),
        ];
        ((EngineHost)Get<IServiceHost>()).Adopt();
        _run = Task.WhenAll(controllers.Select(type => ((Controller)_services.GetRequiredService(type)).RunAsync(_stop.Token)));
    }

    /// <summary>The controllers that only this simulation runs.</summary>
    public static Type[] EngineControllers =>
        [
            typeof(EngineSupervisor),
            typeof(EngineWatchdog),
            typeof(EngineWatch),
            typeof(VpnConfigController),
            typeof(VpnStepRunner),
            typeof(RestartDrain),
            typeof(NextStartCheck),
            typeof(ServiceSteering),
            typeof(SiteSupervisor),
            typeof(EdgeSupervisor),
            typeof(ReverseRelaySupervisor),
        ];

    /// <summary>The faults of the other programs.</summary>
    public CompanionFaults[] Faults { get; }

    public T Get<T>()
        where T : notnull => _services.GetRequiredService<T>();

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        for (TimeSpan deadline = _timeline.Now + TimeSpan.FromSeconds(30); !_run.IsCompleted && _timeline.Now < deadline; )
        {
            await _timeline.StepAsync();
        }

        _timeline.Require(_run is { IsCompleted: true, IsFaulted: false }, $"The node does not stop cleanly. {_run.Exception}");
        await _services.DisposeAsync();
        _stop.Dispose();
    }

    private static void AddCompanions(IServiceCollection services, Timeline timeline, Machine machine, FakeLog log, FakeRaft raft)
    {
        // A voter is never behind NAT, so the relay's exit belongs to another fleet.
        var relayed = new LoopbackFleet(servicePort: 443);
        relayed.Send(RelayFleet.Hide(), 3);
        relayed.Send(RelayFleet.Open("n1", "n3", wish: 20_000));
        var edge = new EdgeSettings(new IPEndPoint(IPAddress.Any, 8443), "haproxy", MostPerClient: 1);
        services
            .AddSingleton<ChildLauncher>()
            .AddSingleton(all => new SiteSupervisor(
                SiteOf(machine),
                all.GetRequiredService<IServiceHost>(),
                Launcher(all),
                null,
                timeline.Time,
                Log<SiteSupervisor>(all)
            )
            {
                Slot = machine.Site,
            })
            .AddSingleton(all => new EdgeSupervisor(
                edge,
                machine.Folder,
                Launcher(all),
                log.State,
                timeline.Time,
                Log<EdgeSupervisor>(all),
                null,
                raft
            )
            {
                Slot = machine.Proxy,
            })
            .AddSingleton(all => new ReverseRelaySupervisor(
                machine.Folder,
                machine,
                Launcher(all),
                relayed.ReporterOf(3),
                relayed.RaftOf(3),
                relayed.State,
                timeline.Time,
                Log<ReverseRelaySupervisor>(all)
            )
            {
                CreateSlot = _ => machine.Relay,
            });

        static ChildLauncher Launcher(IServiceProvider all) => all.GetRequiredService<ChildLauncher>();

        static ILogger<T> Log<T>(IServiceProvider all) => all.GetRequiredService<ILogger<T>>();
    }

    private static VpnSite SiteOf(Machine machine) =>
        new("n1", IPAddress.Parse(FleetBuilder.Address(1)), machine.Folder, machine.Folder, [])
        {
            Machine = () => [],
            UsersSocket = Path.Combine(machine.Folder, "users.sock"),
            SiteSocket = Path.Combine(machine.Folder, "site.sock"),
            SiteHttpSocket = Path.Combine(machine.Folder, "http.sock"),
            EngineFolder = Path.Combine(machine.Folder, EngineShelf.Folder),
        };
}
