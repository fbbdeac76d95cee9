using NexaLoak.Orchestrator.Api;

namespace NexaLoak.Orchestrator.Compatibility.ApiV1;

/// <summary>The v1 routes for the fleet's status. They always answer JSON, and the most polled ones come from a cache.</summary>
internal static class StatusV1
{
    public static V1Route[] Routes =>
        [
            new DirectV1Route(StatusOperations.GetStatus, "GET /status", services => services.GetRequiredService<StatusCache>().Status())
            {
                JsonType = ApiJson.Default.NodeStatus,
            },
            new DirectV1Route(StatusOperations.ListServers, "GET /nodes", services => services.GetRequiredService<StatusCache>().Nodes())
            {
                JsonType = ApiJson.Default.IReadOnlyListFleetNodeStatus,
            },
            new DirectV1Route(StatusOperations.ListIncidents, "GET /incidents", services =>
                Results.Json(services.GetRequiredService<StatusReader>().ReadAllIncidents(), ApiJson.Default.IReadOnlyListIncidentStatus)
            )
            {
                JsonType = ApiJson.Default.IReadOnlyListIncidentStatus,
            },
            new DirectV1Route(StatusOperations.StreamEvents, "GET /events", services => services.GetRequiredService<EventStream>()),
        ];
}
