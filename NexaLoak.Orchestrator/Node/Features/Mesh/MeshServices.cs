using NexaLoak.Orchestrator.Compatibility.EtherGuard;
using NexaLoak.Orchestrator.Features.Mesh.Guests;

namespace NexaLoak.Orchestrator.Features.Mesh;

/// <summary>A private network over all servers that finds its own ways. <c>docs/guides/mesh.md</c> says how.</summary>
internal static class MeshServices
{
    /// <summary>Registers what every server does for it.</summary>
    public static IServiceCollection AddMesh(this IServiceCollection services, MeshSite site) => services
        .AddSingleton(site)
        .AddSingleton(new MeshKey(Path.Combine(site.DataDirectory, "mesh.key")))
        .AddSingleton(new SeenPlaces(Path.Combine(site.DataDirectory, "network", "mesh.seen")))
        .AddSingleton<PlaceChoice>()
        .AddSingleton<ArrivalWatch>()
        .AddController<LinkMeter>()
        .AddController<MeshController>()
        .AddController<LocalAddressReporter>()
        .AddController<MeshMessenger>();

    /// <summary>Registers what only voters do.</summary>
    public static IServiceCollection AddMeshWays(this IServiceCollection services) => services
        .AddSingleton<MeshService>()
        .AddSingleton<GuestService>()
        .AddSingleton<ManageSettingsReader>()
        .CheckSecretWith<ManageSettingsReader>()
        .AddController<MeshRouteController>();
}
