using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Hosting.Internal;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Features;
using NexaLoak.Orchestrator.Features.Bans;
using NexaLoak.Orchestrator.Features.Certificates;
using NexaLoak.Orchestrator.Features.Clock;
using NexaLoak.Orchestrator.Features.Containment;
using NexaLoak.Orchestrator.Features.Dns;
using NexaLoak.Orchestrator.Features.Health;
using NexaLoak.Orchestrator.Features.Health.Checks;
using NexaLoak.Orchestrator.Features.Membership.Leadership;
using NexaLoak.Orchestrator.Features.Membership.Leaving;
using NexaLoak.Orchestrator.Features.Membership.Voting;
using NexaLoak.Orchestrator.Features.Provisioning;
using NexaLoak.Orchestrator.Features.Subscriptions;
using NexaLoak.Orchestrator.Features.Users;
using NexaLoak.Orchestrator.Features.Vpn;
using NexaLoak.Orchestrator.Features.Vpn.Keys;
using NexaLoak.Orchestrator.Features.Vpn.Presets;
using NexaLoak.Orchestrator.Features.Vpn.Rollouts;
using NexaLoak.Orchestrator.Features.Vpn.Running;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Membership.Leadership;
using NexaLoak.Orchestrator.Providers.Certificates;
using NexaLoak.Orchestrator.Providers.Clouds;
using NexaLoak.Orchestrator.Providers.Dns;
using NexaLoak.Orchestrator.Providers.Reach;
using NexaLoak.Orchestrator.Providers.Shell;
using Raft.Core.Node;

namespace NexaLoak.Tests.Simulation.Fleet;

/// <summary>The production controllers of a voter, wired to the models. They run only while the voter is connected.</summary>
internal sealed class VoterServices : IEngineSupply, IServedPort
{
    // Nothing is written here: the servers' scripts print nothing, and there is no package to send.
    private static readonly string DataDirectory = Path.Combine(Path.GetTempPath(), "nexaloak-fleet-simulation");

    private readonly World _world;
    private readonly Server _server;
    private readonly ServiceProvider _services;
    private readonly LeaderController[] _controllers;
    private readonly ProviderAccessController _access;
    private readonly DomainReporter _reporter;
    private readonly List<NameTurn> _turns = [];
    private string _mainName = "";
    private long _certificateCheckedAt = -1;

    public VoterServices(World world, Server server, NodeProcess process)
    {
        (_world, _server) = (world, server);
        var provider = new CloudProvider(world);
        var dns = new DnsProvider(world, server, server.Domain);
        var health = new HealthOptions();
        var requests = new FleetRequests(world.Log.State, process.Proposer, process.Clock);
        var secrets = new PlainSecrets(world.Log.State, server.Name, requests);
        _services = AddUserAccess(new ServiceCollection(), process)
            .AddSingleton(typeof(ILogger<>), typeof(NullLogger<>))
            .AddSingleton<ILoggerFactory>(NullLoggerFactory.Instance)
            .AddMachines(DataDirectory)
            .AddBans()
            .AddJudging()
            .AddSingleton(new ReconcilerOptions { Cluster = NodeProcess.Cluster })
            .AddSingleton<IProviderProbe, DnsProbe>()
            .AddSingleton<Reconciler>()
            .AddSingleton<TimeCorrector>()
            .AddSingleton<ContainmentController>()
            .AddSingleton<VpnRolloutController>()
            .AddSingleton<DecommissionController>()
            .AddSingleton<VoterController>()
            .AddSingleton<LeadershipTransfer>()
            .AddSingleton<ProviderAccessController>()
            .AddSingleton<ProviderErrors>()
            .AddSingleton(requests)
            .AddSingleton(health)
            .AddSingleton(health.Checks)
            .AddSingleton(new VotingOptions())
            .AddSingleton(world.Log.State)
            .AddSingleton(world.Log.Contacts)
            .AddSingleton(process.Proposer)
            .AddSingleton(process.Description)
            .AddSingleton(new OwnPackage(new PackageShelf(DataDirectory), DataDirectory, launcher: null!))
            .AddSingleton<TimeProvider>(process.Clock)
            .AddSingleton<IRaft>(process.Node)
            .AddSingleton<IFleetSecrets>(secrets)
            .AddSingleton<ISecretSealer>(secrets)
            .AddSingleton<IDomainCertificate>(secrets)
            .AddSingleton<IRealityKey>(secrets)
            .AddSingleton<IServiceDomains>(dns)
            .AddSingleton<IDnsZones>(dns)
            .AddSingleton<IReachSourceReader>(world.Censor)
            .AddSingleton<IVoterObservers>(new Orchestrator.Bans.OtherVoters())
            .AddSingleton<ICloudReader>(provider)
            .AddSingleton<IServerShells>(new ServerShells(world))
            .AddSingleton<IJoinTokens>(new ServerShells(world))
            .AddSingleton<IEngineSupply>(this)
            .AddSingleton<IServedPort>(this)
            .BuildServiceProvider();
        _access = Get<ProviderAccessController>();
        _reporter = new DomainReporter(world.Log.State, process.Proposer);
        _controllers =
        [
            Get<TimeCorrector>(),
            Get<CrashDetection>(),
            Get<CheckDetection>(),
            Get<ServiceDetection>(),
            Get<ReachRounds>(),
            Get<BanDetection>(),
            Get<ContainmentController>(),
            Get<NameRollout>(),
            Get<VpnRolloutController>(),
            Get<ProvisioningController>(),
            Get<DecommissionController>(),
            Get<VoterController>(),
        ];
    }

    public IServiceProvider Services => _services;

    public bool IsTls => true;

    public bool HasPage => false;

    public string? WhyNewServerLacksEngine() => null;

    public T Get<T>()
        where T : notnull => _services.GetRequiredService<T>();

    /// <summary>Runs one pass of the controllers that every voter has.</summary>
    public void Follow()
    {
        Internals.ReconcileAsync(_access, CancellationToken.None).Finish();
        Internals.ReconcileAsync(Get<NameAnnouncer>(), CancellationToken.None).Finish();
    }

    /// <summary>Runs one pass of each leader controller.</summary>
    public void Lead(ulong term)
    {
        foreach (LeaderController controller in _controllers)
        {
            if (_world.Log.Leader == _server && IsInterrupted(Internals.ReconcileAsync(controller, term, CancellationToken.None)))
            {
                Internals.EndRunAsync(controller).Finish();
            }
        }

        if (_world.Log.Leader == _server && IsInterrupted(ReconcileDnsAsync(term)))
        {
            _turns.Clear();
        }

        if (_world.Log.Leader == _server && _certificateCheckedAt != _world.Changes)
        {
            _certificateCheckedAt = _world.Changes;
            RenewCertificate();
        }
    }

    public void StepDown(ulong term)
    {
        _turns.Clear();
        foreach (LeaderController controller in _controllers)
        {
            Internals.EndRunAsync(controller).Finish();
            Internals.OnLost(controller, term);
        }
    }

    /// <summary>The services behind subscriptions, certificates and the API's operations.</summary>
    private IServiceCollection AddUserAccess(IServiceCollection services, NodeProcess process) =>
        services
            .AddVpn(EngineModel.Settings, EngineModel.SiteOf(_world, _server))
            .RemoveAll<AdoptedConfiguration>()
            .AddSingleton(EngineModel.Launcher)
            // There is no engine that could test a template.
            .AddSingleton(all =>
                ActivatorUtilities.CreateInstance<VpnTemplateService>(all, EngineModel.Settings with { Run = VpnRun.Elsewhere })
            )
            .AddSingleton<IHostApplicationLifetime, ApplicationLifetime>()
            .AddSingleton<RequestPipeline>()
            .AddSingleton<FleetUpdates>()
            .AddSingleton<RealityKeyService>()
            .AddSingleton<PresetService>()
            .AddSingleton<UserService>()
            .AddSingleton(all => ActivatorUtilities.CreateInstance<ServerWays>(all, new StoppedClock()))
            .AddSingleton<ServerAssignment>()
            .AddSingleton<PendingFetches>()
            .AddSingleton<ISubscriptions, SubscriptionDesk>()
            .AddSingleton<NameAnnouncer>()
            .AddSingleton<NameRollout>()
            .AddSingleton<NewNameCheck>()
            .AddSingleton<NameImpact>()
            .AddSingleton<CdnWarnings>()
            .AddSingleton<DnsNameService>()
            .AddSingleton<ICertificateAuthority, CertificateAuthority>()
            .AddSingleton(new ChallengeRecords(records: null!, propagation: null!, process.Clock, NullLogger<ChallengeRecords>.Instance))
            .AddSingleton<CertificateService>();

    private void RenewCertificate()
    {
        CertificateService certificates = Get<CertificateService>();
        if (certificates.IsDue(_world.Fleet.DomainHealth.Renewal))
        {
            _world.Note("the fleet gets a certificate");
            certificates.RenewAsync(certificates.Account!, CancellationToken.None).Finish();
        }
    }

    /// <summary>Any other exception would degrade the controller, and ends the run.</summary>
    private bool IsInterrupted(Task pass)
    {
        try
        {
            pass.Finish();
            return false;
        }
        catch (Exception error) when (error is NotLeaderException or OutcomeUnknownException or CommandRefusedException)
        {
            _world.Note($"a controller is interrupted: {error.Message}");
            _world.Change();
            return true;
        }
    }

    /// <summary>The loop of <see cref="Reconciler"/>, up to the point where it would wait.</summary>
    private async Task ReconcileDnsAsync(ulong term)
    {
        string main = _world.Fleet.MainName(_server.Domain);
        string[] names = [main, .. _world.Fleet.Names.Served.Union(_world.Fleet.Names.Retiring).Remove(main)];
        _turns.RemoveAll(turn => main != _mainName || !names.Contains(turn.Name));
        _mainName = main;
        foreach (string name in names.Except(_turns.Select(turn => turn.Name)).ToArray())
        {
            _turns.Add(Internals.CreateTurn(Get<Reconciler>(), Get<IServiceDomains>().Find(name), name == main, term));
        }

        foreach (NameTurn turn in _turns)
        {
            for (bool isDue = turn.IsDue; isDue; isDue = turn.Left <= TimeSpan.Zero)
            {
                await turn.RunAsync(CancellationToken.None);
                if (turn.Failure is { } failure && DnsProbe.MayBeLocal(failure))
                {
                    Get<ProviderErrors>().Report(ProviderCheck.Dns);
                }
            }
        }

        await _reporter.ReportAsync(_turns, term, CancellationToken.None);
    }

    /// <summary>Keeps links cached until the state changes. They expire only because of included files, and there are none.</summary>
    private sealed class StoppedClock : TimeProvider
    {
        public override long GetTimestamp() => 0;
    }
}
