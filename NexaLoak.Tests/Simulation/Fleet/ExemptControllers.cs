using NexaLoak.Orchestrator.Compatibility.Marzban;
using NexaLoak.Orchestrator.Features.Bans.Connections;
using NexaLoak.Orchestrator.Features.ControlChannel.Admitting;
using NexaLoak.Orchestrator.Features.ControlChannel.Exit;
using NexaLoak.Orchestrator.Features.ControlChannel.Locating;
using NexaLoak.Orchestrator.Features.Health;
using NexaLoak.Orchestrator.Features.Health.Checks;
using NexaLoak.Orchestrator.Features.Membership.Registration;
using NexaLoak.Orchestrator.Features.Membership.Voting;
using NexaLoak.Orchestrator.Features.Mesh;
using NexaLoak.Orchestrator.Features.Monitoring.Reporting;
using NexaLoak.Orchestrator.Features.Monitoring.Vitals;
using NexaLoak.Orchestrator.Features.Relays;
using NexaLoak.Orchestrator.Features.Secrets;
using NexaLoak.Orchestrator.Features.Subscriptions;
using NexaLoak.Orchestrator.Features.Subscriptions.Site;
using NexaLoak.Orchestrator.Features.Traffic;
using NexaLoak.Orchestrator.Features.Users;
using NexaLoak.Orchestrator.Features.Vpn.Engines;
using NexaLoak.Orchestrator.Features.Vpn.Firewall;
using NexaLoak.Orchestrator.Features.Vpn.Paths;

namespace NexaLoak.Tests.Simulation.Fleet;

/// <summary>The controllers that the simulation does not run, and why. It runs every other one that a module registers.</summary>
internal static class ExemptControllers
{
    public static IReadOnlyDictionary<Type, string> Reasons { get; } =
        new Dictionary<Type, string>([
            .. Because("It only writes the status to the log. FleetChecks reads the same status.", typeof(FleetReporter)),
            .. Because(
                "It probes over the network. ServerAgents reports what it would find.",
                typeof(ServiceProber),
                typeof(CheckReporter)
            ),
            .. Because(
                "The engine simulation runs it. Here, EngineModel and ServerAgents stand in.",
                Engines.SimulatedNode.EngineControllers
            ),
            .. Because(
                "It downloads the engine, or reports what it runs. ServerAgents stands in.",
                typeof(EngineDownloader),
                typeof(AppliedReporter)
            ),
            .. Because(
                "It reads counters of the engine or the kernel. UserModel and ServerAgents report traffic and load.",
                typeof(TrafficReporter),
                typeof(ResetWatch),
                typeof(DeviceWatch),
                typeof(PathUseReporter),
                typeof(LoadReporter),
                typeof(ConnectionReporter),
                typeof(VitalsReporter)
            ),
            .. Because("It listens for the site, or writes its settings.", typeof(SubscriptionGate), typeof(AdminSiteController)),
            .. Because(
                "It changes or uses the machine's network.",
                typeof(FirewallController),
                typeof(PortForwardController),
                typeof(AddressTaker),
                typeof(MeshController),
                typeof(MeshMessenger),
                typeof(LinkMeter),
                typeof(LocalAddressReporter)
            ),
            .. Because(
                "It is part of Raft's transport or the control channel. ReplicatedLog stands in.",
                typeof(SessionController),
                typeof(AddressResponder),
                typeof(MemberLocator),
                typeof(VoterLocator),
                typeof(BootstrapController),
                typeof(SavedUsersController),
                typeof(ReplacedVoterController),
                typeof(VoterCredentials),
                typeof(LostReadGuard)
            ),
            .. Because("It only writes files for other programs.", typeof(RelayFiles), typeof(FleetTokenMarker)),
        ]);

    private static IEnumerable<KeyValuePair<Type, string>> Because(string reason, params Type[] controllers) =>
        controllers.Select(controller => KeyValuePair.Create(controller, reason));
}
