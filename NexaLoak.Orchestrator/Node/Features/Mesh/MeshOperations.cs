using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Features.Mesh.Guests;
using NexaLoak.Orchestrator.Fleet.Access;

namespace NexaLoak.Orchestrator.Features.Mesh;

/// <summary>The API for the private network between all servers.</summary>
internal static class MeshOperations
{
    /// <summary>The serializer of all mesh operations.</summary>
    public static readonly MeshJson Json = new(ContractJson.CreateOptions());

    public static readonly ApiOperation<EmptyRequest, MeshResponse> Get = new(
        Json,
        "getMesh",
        "GET /mesh",
        Scopes.Read,
        "Show the mesh's settings, links and routes.",
        (_, context) => MeshMapping.ToResponse(context.Fleet)
    );

    public static readonly ApiOperation<MeshPathRequest, MeshPathResponse> GetPath = new(
        Json,
        "getMeshPath",
        "GET /mesh/path",
        Scopes.Read,
        "Show the route from one server to another.",
        (request, context) => MeshMapping.ToPath(context.Fleet, request.From, request.To)
    );

    public static readonly ApiOperation<EmptyRequest, MeshResponse> Enable = new(
        Json,
        "enableMesh",
        "POST /mesh/enable",
        Scopes.Operate,
        "Connect all servers by a private network.",
        (_, context) => context.Get<MeshService>().SwitchAsync(isOn: true, context.Cancellation)
    )
    {
        Recover = (_, context) => MeshMapping.ToResponse(context.Fleet),
    };

    public static readonly ApiOperation<EmptyRequest, MeshResponse> Disable = new(
        Json,
        "disableMesh",
        "POST /mesh/disable",
        Scopes.Operate,
        "Remove the private network.",
        (_, context) => context.Get<MeshService>().SwitchAsync(isOn: false, context.Cancellation)
    )
    {
        Recover = (_, context) => MeshMapping.ToResponse(context.Fleet),
    };

    public static readonly ApiOperation<MeshSettingsRequest, MeshSettingsResponse> UpdateSettings = new(
        Json,
        "updateMeshSettings",
        "PATCH /mesh/settings",
        Scopes.Operate,
        "Change how the mesh measures links and chooses routes.",
        (request, context) => context.Get<MeshService>().UpdateSettingsAsync(request, context.Cancellation)
    )
    {
        Recover = (_, context) => MeshMapping.ToResponse(context.Fleet.Mesh.Settings),
    };

    public static readonly ApiOperation<MeshCostRequest, MeshCostResponse> SetCost = new(
        Json,
        "setMeshCost",
        "PUT /mesh/servers/{name}/cost",
        Scopes.Operate,
        "Set or remove the cost of routing through a server.",
        (request, context) => context.Get<MeshService>().SetCostAsync(request, context.Cancellation)
    )
    {
        Recover = (request, _) => new MeshCostResponse(request.Name, request.CostMs),
    };

    public static readonly ApiOperation<MeshLatencyRequest, MeshLatencyResponse> SetLatency = new(
        Json,
        "setMeshLatency",
        "PUT /mesh/links/{from}/{to}/latency",
        Scopes.Operate,
        "Set or remove the latency override of a link.",
        (request, context) => context.Get<MeshService>().SetLatencyAsync(request, context.Cancellation)
    )
    {
        IsResumable = true,
    };

    public static readonly ApiOperation<PageRequest, Page<MeshMessageResponse>> ListMessages = new(
        Json,
        "listMeshMessages",
        "GET /mesh/messages",
        Scopes.Read,
        "List the latest messages that this server received through the mesh.",
        (request, context) =>
            context.Page(
                request,
                context.Get<MeshMessenger>().Messages,
                one => Paging.KeyOf((ulong)one.At.UtcTicks) + one.From,
                one => new MeshMessageResponse(one.From, one.Text, one.At)
            )
    );

    public static readonly ApiOperation<MeshMessageRequest, MeshDeliveryResponse> SendMessage = new(
        Json,
        "sendMeshMessage",
        "POST /mesh/messages",
        Scopes.Operate,
        "Send a line to all other servers through the mesh.",
        SendAsync
    );

    /// <summary>Adds the routes of a voter.</summary>
    public static void MapMesh(this IEndpointRouteBuilder routes)
    {
        routes.MapOperations(Get, GetPath, Enable, Disable, UpdateSettings, SetCost, SetLatency);
        routes.MapMeshMessages();
        routes.MapGuests();
    }

    /// <summary>Adds the routes that exit nodes serve too.</summary>
    public static void MapMeshMessages(this IEndpointRouteBuilder routes) => routes.MapOperations(ListMessages, SendMessage);

    private static async Task<MeshDeliveryResponse> SendAsync(MeshMessageRequest request, RequestContext context) =>
        new(await context.Get<MeshMessenger>().SendAsync(request.Text, context.Cancellation));
}
