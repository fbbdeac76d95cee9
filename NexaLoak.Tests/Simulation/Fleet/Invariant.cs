namespace NexaLoak.Tests.Simulation.Fleet;

/// <summary>The properties that the simulation checks. docs/development/fleet-simulation.md defines them.</summary>
internal enum Invariant
{
    UsersKeepAccess,
    WorkingServerStaysInDns,
    NoServingServerDeleted,
    StatusIsTrue,
    OneConfigStopsOneServer,
    OnePackageStopsOneServer,
    UpgradeEnds,
    LeaderReadsSecrets,
    CertificateIsRenewed,
    WaitsEnd,
    RelaysRecover,
    NoControllerFails,
    DnsNeverEmptied,
    TrafficIsCounted,
    QuotaIsEnforced,
    UserChangesAreKept,
    DryRunChangesNothing,
    ReplicasAgree,
    StateIsBounded,
    DnsRecovers,
    CapacityRecovers,
    VotesRecover,
    BillRecovers,
    FleetSettles,
    BlockedFleetRecovers,
    ShutdownCostsNothing,
    CostLimitsHold,
}
