using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Processes;
using NexaLoak.Orchestrator.Providers.Shell;

namespace NexaLoak.Orchestrator.Features.Provisioning;

/// <summary>How the fleet rents servers.</summary>
internal static class MachineServices
{
    /// <summary>Registers the feature. The routes are added by <see cref="ProvisioningOperations.MapMachines"/>.</summary>
    public static IServiceCollection AddMachines(this IServiceCollection services, string dataDirectory) => services
        .AddSingleton<IServerShells, SshShells>()
        .AddSingleton<CloudDocument>()
        .AddSingleton<CloudPlanReader>()
        .CheckSecretWith<CloudPlanReader>()
        .AddSingleton<IStatusSource, ProvisioningDelays>()
        .AddSingleton<IProviderProbe, CloudProbe>()
        .AddSingleton<SetUpKeys>()
        .AddSingleton(all => new SetUpLog(dataDirectory, all.GetRequiredService<TimeProvider>()))
        .AddSingleton(all => new OwnPackage(all.GetRequiredService<PackageShelf>(), dataDirectory, all.GetRequiredService<ChildLauncher>()))
        .AddSingleton<ServerSetUp>()
        .AddSingleton<CloudPauses>()
        .AddSingleton<MachineWorker>()
        .AddSingleton<MachineOrders>()
        .AddSingleton<MachineLocator>()
        .AddSingleton<DeletionLedger>()
        .AddSingleton<DeletionService>()
        .AddSingleton<OrphanSweep>()
        .AddSingleton<AddressSweep>()
        .AddSingleton<CostMeter>()
        .AddSingleton<CloudTestService>()
        .AddSingleton<OrderService>()
        .AddController<ProvisioningController>();
}
