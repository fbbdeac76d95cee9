namespace NexaLoak.Orchestrator.Fleet.Monitoring.Summary;

/// <summary>The order of causes. A finding can only be the effect of an earlier one, as <see cref="RootCauses"/> declares.</summary>
internal enum FindingKind
{
    Disk,
    SecretsKey,
    FleetTime,
    ServerClock,
    Node,
    Contact,
    Host,
    TakenPort,
    Config,
    Engine,
    Program,
    Service,
    Egress,
    Checks,
    DnsUnreachable,
    DnsProvider,
    DnsChallenge,
    Renewal,
    Certificate,
    OwnCertificate,
    Validity,
    Trust,
    Reach,
    Degraded,
    DnsPending,
    DnsSuspended,
    Independent,
}
