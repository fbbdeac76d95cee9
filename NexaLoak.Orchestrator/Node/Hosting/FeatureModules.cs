using NexaLoak.Orchestrator.Hosting.Modules;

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
