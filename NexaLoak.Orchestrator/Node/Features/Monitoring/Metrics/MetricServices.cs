using NexaLoak.Orchestrator.Api.Access;
using NexaLoak.Orchestrator.Fleet.Access;
using OpenTelemetry.Metrics;
using OpenTelemetry.Resources;
using Raft.Core.Node;

namespace NexaLoak.Orchestrator.Features.Monitoring.Metrics;

/// <summary>Figures for Prometheus.</summary>
internal static class MetricServices
{
    // OpenTelemetry allocates all series of an instrument at the start: 180 KB for its default of 2,000.
    private const int MaxFixedSeries = 200;

    /// <summary>Registers them.</summary>
    public static IServiceCollection AddFleetMetrics(this IServiceCollection services)
    {
        services.AddOpenTelemetry().ConfigureResource(static resource => resource.AddService("nexaloak")).WithMetrics(static metrics => metrics
            .AddMeter(FleetMetrics.MeterName, RaftDiagnostics.MeterName)
            .AddView(static instrument =>
                HasSeriesPerServer(instrument.Name) ? null : new MetricStreamConfiguration { CardinalityLimit = MaxFixedSeries })
            .AddPrometheusExporter(static options => options.ScopeInfoEnabled = false)
            .AddInstrumentation(static all => all.GetRequiredService<FleetMetrics>()));
        return services.AddSingleton<FleetMetrics>();
    }

    /// <summary>Adds the route, which tells no more than the status does, and to the same people.</summary>
    public static void MapMetrics(this IEndpointRouteBuilder routes) =>
        routes.MapPrometheusScrapingEndpoint("/metrics").WithMetadata(new Admission(Scopes.Read, Scopes.Admin) { IsOpen = true });

    private static bool HasSeriesPerServer(string instrument) => instrument.StartsWith("nexaloak_server_", StringComparison.Ordinal)
        || instrument is "nexaloak_controller_degraded" or RaftDiagnostics.ReplicationLag;
}
