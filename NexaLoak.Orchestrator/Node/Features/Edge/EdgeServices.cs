using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Processes;
using Raft.Core.Node;

namespace NexaLoak.Orchestrator.Features.Edge;

/// <summary>A server that leads users on to all others.</summary>
internal static class EdgeServices
{
    /// <summary>Registers the feature.</summary>
    /// <param name="services">The node's services.</param>
    /// <param name="settings">What the operator wants; <c>null</c> for a server that is no front door.</param>
    /// <param name="folder">Where HAProxy's files are written.</param>
    /// <param name="refusal">Why this node must not run it; <c>null</c> if it may.</param>
    public static IServiceCollection AddEdge(this IServiceCollection services, EdgeSettings? settings, string folder, string? refusal) =>
        settings is null ? services : services
        .AddController(all => new EdgeSupervisor(
            settings,
            folder,
            all.GetRequiredService<ChildLauncher>(),
            all.GetRequiredService<FleetState>(),
            all.GetRequiredService<TimeProvider>(),
            all.GetRequiredService<ILogger<EdgeSupervisor>>(),
            all.GetRequiredService<DataPlaneLocator>().Client,
            all.GetRequiredService<IRaft>())
        { Refusal = refusal });
}
