namespace NexaLoak.Orchestrator.Features.Upgrades;

/// <summary>How the fleet comes to another version.</summary>
internal static class UpgradeServices
{
    /// <summary>Registers what every server does: it gets packages, and has them installed.</summary>
    public static IServiceCollection AddInstalling(this IServiceCollection services, string dataDirectory) => services
        .AddSingleton(new PackageShelf(dataDirectory))
        .AddSingleton<IInstallFiles>(new InstallFiles(dataDirectory))
        .AddSingleton<InstallFolder>()
        .AddController<PackageTrial>()
        .AddController<PackageInstaller>();

    /// <summary>Registers what voters do. The routes are added by <see cref="UpgradeOperations.MapUpgrades"/>.</summary>
    public static IServiceCollection AddUpgrades(this IServiceCollection services) => services
        .AddSingleton<UpgradeFinisher>()
        .AddController<RolloutController>();
}
