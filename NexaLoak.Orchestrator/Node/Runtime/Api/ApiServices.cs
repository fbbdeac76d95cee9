using NexaLoak.Orchestrator.Api.Access;
using NexaLoak.Orchestrator.Api.Pipeline;

namespace NexaLoak.Orchestrator.Api;

/// <summary>What the API answers from.</summary>
internal static class ApiServices
{
    /// <summary>Registers it. The routes are added by <see cref="StatusEndpoints.MapStatus"/>.</summary>
    public static IServiceCollection AddApi(this IServiceCollection services, NodeDescription node) => services
        .AddSingleton(node)
        .AddSingleton(DataDisk.Of(node.DataDirectory))
        .AddSingleton<FloodGuard>()
        .AddSingleton<Gate>()
        .AddSingleton<RequestPipeline>()
        .AddSingleton<DnsAccessReport>()
        .AddSingleton<ControllerRegistry>()
        .AddSingleton<AuxiliaryFiles>()
        .AddSingleton<OwnSightings>()
        .AddSingleton<StatusReader>()
        .AddSingleton<StatusCache>()
        .AddSingleton<LiveReader>()
        .AddSingleton<EventStream>();
}
