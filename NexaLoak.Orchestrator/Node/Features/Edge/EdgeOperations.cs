using System.Net.Sockets;
using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Access;
using NexaLoak.Orchestrator.Fleet.Health;

namespace NexaLoak.Orchestrator.Features.Edge;

/// <summary>The API for this node's edge proxy.</summary>
internal static class EdgeOperations
{
    private static readonly EdgeJson Json = new(ContractJson.CreateOptions());

    public static readonly ApiOperation<PageRequest, Page<EdgeBackendResponse>> ListBackends = new(
        Json,
        "listEdgeBackends",
        "GET /edge/backends",
        Scopes.Read,
        "List the connections of this node's edge proxy to each server.",
        ListBackendsAsync
    );

    /// <summary>Adds the route.</summary>
    public static void MapEdge(this IEndpointRouteBuilder routes) => routes.MapOperations(ListBackends);

    /// <summary>Why a server runs no proxy. One that has just joined learns its role from the fleet, and then restarts in it.</summary>
    public static OperatorException ExplainAbsence(FleetData fleet, string self) =>
        fleet.FindServer(self) is { Role: not ServerRole.Entry }
            ? new OperatorException(
                "This server is not an edge proxy. Run this on an entry server, or on a voter with 'edge.listen' in its configuration."
            )
            : OperatorException.Unavailable(
                "This server is still starting in its role. Try again in a few seconds. If that persists, see 'nexaloak status'."
            );

    private static async Task<Page<EdgeBackendResponse>> ListBackendsAsync(PageRequest request, RequestContext context)
    {
        string self = context.Get<NodeDescription>().Name;
        EdgeSupervisor proxy = context.Http.RequestServices.GetService<EdgeSupervisor>() ?? throw ExplainAbsence(context.Fleet, self);
        if (proxy.Refusal is { } refusal)
        {
            throw new OperatorException(refusal);
        }

        try
        {
            string statistics = await proxy.AskAsync("show stat", context.Cancellation);
            return context.Page(
                request,
                EdgeUse.Read(statistics, context.Fleet),
                use => use.Server,
                use => new EdgeBackendResponse(use.Server, use.State.ToLowerInvariant(), use.Open, use.Total)
            );
        }
        catch (Exception error) when (error is SocketException or IOException)
        {
            throw OperatorException.Unavailable(
                $"HAProxy does not answer: {error.Message} See 'nexaloak servers logs {self}' for the cause.",
                error
            );
        }
    }
}
