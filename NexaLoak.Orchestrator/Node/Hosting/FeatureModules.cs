using NexaLoak.Orchestrator.Compatibility;
using NexaLoak.Orchestrator.Features.Access;
using NexaLoak.Orchestrator.Features.Alerts;
using NexaLoak.Orchestrator.Features.Announcements;
using NexaLoak.Orchestrator.Features.Backups;
using NexaLoak.Orchestrator.Features.Bans;
using NexaLoak.Orchestrator.Features.Certificates;
using NexaLoak.Orchestrator.Features.Clock;
using NexaLoak.Orchestrator.Features.Containment;
using NexaLoak.Orchestrator.Features.ControlChannel;
using NexaLoak.Orchestrator.Features.Countries;
using NexaLoak.Orchestrator.Features.Dns;
using NexaLoak.Orchestrator.Features.Edge;
using NexaLoak.Orchestrator.Features.Health;
using NexaLoak.Orchestrator.Features.Membership;
using NexaLoak.Orchestrator.Features.Mesh;
using NexaLoak.Orchestrator.Features.Monitoring;
using NexaLoak.Orchestrator.Features.Provisioning;
using NexaLoak.Orchestrator.Features.Relays;
using NexaLoak.Orchestrator.Features.Secrets;
using NexaLoak.Orchestrator.Features.Subscriptions;
using NexaLoak.Orchestrator.Features.Traffic;
using NexaLoak.Orchestrator.Features.Upgrades;
using NexaLoak.Orchestrator.Features.Users;
using NexaLoak.Orchestrator.Features.Vpn;
using NexaLoak.Orchestrator.Features.Webhooks;

namespace NexaLoak.Orchestrator.Hosting;

/// <summary>The features that a node consists of.</summary>
internal static class FeatureModules
{
    /// <summary>Every module, in alphabetical order. <see cref="StartOrder"/> decides when its controllers start.</summary>
    public static IReadOnlyList<IFeatureModule> All { get; } =
    [
        new AccessModule(),
        new AlertsModule(),
        new AnnouncementsModule(),
        new BackupsModule(),
        new BansModule(),
        new CertificatesModule(),
        new ClockModule(),
        new CompatibilityModule(),
        new ContainmentModule(),
        new ControlChannelModule(),
        new CountriesModule(),
        new DnsModule(),
        new EdgeModule(),
        new HealthModule(),
        new MembershipModule(),
        new MeshModule(),
        new MonitoringModule(),
        new ProvisioningModule(),
        new RelaysModule(),
        new SecretsModule(),
        new SubscriptionsModule(),
        new TrafficModule(),
        new UpgradesModule(),
        new UsersModule(),
        new VpnModule(),
        new WebhooksModule(),
    ];
}
