namespace NexaLoak.Orchestrator.Hosting;

/// <summary>
/// The order in which controllers start, after Raft. They stop in reverse order, so the leader's work ends before the VPN service does.
/// A new controller needs a member only if <see cref="Last"/> and the existing members are all wrong for it.
/// </summary>
internal enum StartOrder
{
    ServiceProbes,
    VpnEngine,
    SubscriptionListener,
    TrafficReports,
    DeviceLimits,
    EngineUpdates,
    ConnectionReports,
    Addresses,
    RelayForwarding,
    NodeReports,
    MeshLinks,
    PackageInstallation,
    ExitSession,
    Secrets,
    Registration,
    ServerProfile,
    FailureDetection,
    Voting,
    VoterDiscovery,
    Alerts,
    Backups,
    EngineRollout,
    UpgradeRollout,
    Certificates,
    BanDetection,
    Provisioning,
    Edge,
    RelayPlanning,
    Decommissioning,
    MeshRouting,
    Dns,
    FleetReports,
    Last,
}
