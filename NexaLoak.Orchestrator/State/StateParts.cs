using NexaLoak.Orchestrator.Fleet.Access;
using NexaLoak.Orchestrator.Fleet.Alerts;
using NexaLoak.Orchestrator.Fleet.Announcements;
using NexaLoak.Orchestrator.Fleet.Backups;
using NexaLoak.Orchestrator.Fleet.Bans;
using NexaLoak.Orchestrator.Fleet.Clock;
using NexaLoak.Orchestrator.Fleet.Containment;
using NexaLoak.Orchestrator.Fleet.Countries;
using NexaLoak.Orchestrator.Fleet.Dns;
using NexaLoak.Orchestrator.Fleet.Health;
using NexaLoak.Orchestrator.Fleet.Membership;
using NexaLoak.Orchestrator.Fleet.Mesh;
using NexaLoak.Orchestrator.Fleet.Monitoring;
using NexaLoak.Orchestrator.Fleet.Provisioning;
using NexaLoak.Orchestrator.Fleet.Relays;
using NexaLoak.Orchestrator.Fleet.Secrets;
using NexaLoak.Orchestrator.Fleet.Subscriptions;
using NexaLoak.Orchestrator.Fleet.Traffic;
using NexaLoak.Orchestrator.Fleet.Upgrades;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Fleet.Vpn;
using NexaLoak.Orchestrator.Fleet.Webhooks;

namespace NexaLoak.Orchestrator.Fleet;

/// <summary>The features that have replicated state.</summary>
internal static class StateParts
{
    /// <summary>Every part, in alphabetical order.</summary>
    public static IReadOnlyList<IStatePart> All { get; } =
    [
        new AccessStatePart(),
        new AlertsStatePart(),
        new AnnouncementsStatePart(),
        new BackupsStatePart(),
        new BansStatePart(),
        new ClockStatePart(),
        new ContainmentStatePart(),
        new CountriesStatePart(),
        new DnsStatePart(),
        new HealthStatePart(),
        new MembershipStatePart(),
        new MeshStatePart(),
        new MonitoringStatePart(),
        new ProvisioningStatePart(),
        new RelaysStatePart(),
        new SecretsStatePart(),
        new SubscriptionsStatePart(),
        new TrafficStatePart(),
        new UpgradesStatePart(),
        new UsersStatePart(),
        new VpnStatePart(),
        new WebhooksStatePart(),
    ];
}
