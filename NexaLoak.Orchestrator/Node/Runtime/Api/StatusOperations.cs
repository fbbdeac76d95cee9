using System.Text.Json;
using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Access;

namespace NexaLoak.Orchestrator.Api;

/// <summary>The API for the fleet's status. Exit nodes serve it too. It needs no token unless the API is closed.</summary>
internal static class StatusOperations
{
    private static readonly FleetStatusJson Json = new(ContractJson.CreateOptions());

    public static readonly ApiOperation<EmptyRequest, FleetStatusResponse> GetStatus = new(
        Json,
        "getStatus",
        "GET /status",
        Scopes.Read,
        "Show the health of the fleet and of this node.",
        (_, context) => ToResponse(context.Get<StatusReader>().Read())
    )
    {
        IsOpen = true,
    };

    public static readonly ApiOperation<PageRequest, Page<ServerResponse>> ListServers = new(
        Json,
        "listServers",
        "GET /servers",
        Scopes.Read,
        "List servers by name.",
        (request, context) => context.Page(request, ServersOf(context), server => server.Id, ToResponse)
    )
    {
        IsOpen = true,
    };

    public static readonly ApiOperation<NameRequest, ServerResponse> GetServer = new(
        Json,
        "getServer",
        "GET /servers/{name}",
        Scopes.Read,
        "Show a server.",
        (request, context) =>
            ToResponse(
                ServersOf(context).FirstOrDefault(server => server.Id == request.Name)
                    ?? throw OperatorException.NotFound(ServerNameError.Explain(context.Fleet, request.Name))
            )
    )
    {
        IsOpen = true,
    };

    public static readonly ApiOperation<PageRequest, Page<IncidentResponse>> ListIncidents = new(
        Json,
        "listIncidents",
        "GET /incidents",
        Scopes.Read,
        "List recent incidents, oldest first.",
        (request, context) =>
            context.Page(request, context.Get<StatusReader>().ReadIncidents(), one => Paging.KeyOf(one.Number), ToResponse)
    )
    {
        IsOpen = true,
    };

    public static readonly ApiOperation<EmptyRequest, IResult> StreamEvents = new(
        Json,
        "streamEvents",
        "GET /events",
        Scopes.Read,
        "Stream the dashboard's data as server-sent events.",
        (_, context) => context.Get<EventStream>()
    )
    {
        IsOpen = true,
        MediaType = "text/event-stream",
    };

    private static IReadOnlyList<ServerStatus> ServersOf(RequestContext context) => context.Get<StatusReader>().Read().Servers!;

    private static FleetStatusResponse ToResponse(NodeStatus status) =>
        new(
            status.Cluster,
            status.Verdict!.Level switch
            {
                "well" => "healthy",
                "handled" => "recovering",
                _ => "needs_attention",
            },
            status.Verdict.Headline,
            status.Verdict.Since,
            status.Leader,
            status.Servers!.Count,
            status.Servers.Count(server => server.State == "healthy"),
            new LocalNodeState(
                status.Node,
                status.Version,
                status.Role is "leader" or "exit" ? status.Role : "voter",
                status.Ready,
                status.UptimeSeconds,
                status.Term,
                status.AppliedIndex,
                status.Failure ?? status.Trouble
            ),
            [.. status.Degraded!.Select(one => new DegradedControllerState(one.Server, one.Controller, one.Since))]
        );

    private static ServerResponse ToResponse(ServerStatus server) =>
        new(
            server.Id,
            server.Address.NullIfEmpty(),
            server.Ipv6,
            server.Role,
            server.State,
            server.Since,
            server.Published,
            server.Why.NullIfEmpty(),
            server.Country,
            server.Provider,
            server.Users,
            server.Processor,
            server.Memory,
            server.ResponseMs,
            server.MegabitsPerSecond,
            server.ReachedBy,
            server.NotReachedBy,
            server.BlockedFrom,
            server.Entry,
            server.Title
        );

    private static IncidentResponse ToResponse(IncidentStatus incident) =>
        new(
            incident.Number,
            incident.Time,
            JsonNamingPolicy.SnakeCaseLower.ConvertName(incident.Kind),
            incident.Node,
            incident.Address,
            incident.Note
        );
}
