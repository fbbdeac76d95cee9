using System.Globalization;
using System.Net.Sockets;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Api.Access;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Access;

namespace NexaLoak.Orchestrator.Features.Edge;

/// <summary>A server that leads users on to all others.</summary>
internal static class EdgeServices
{
    private const string NoDoor = "This server is no front door. Set 'edge.listen' in its configuration, and start the node again.";

    /// <summary>Registers the feature.</summary>
    /// <param name="services">The node's services.</param>
    /// <param name="settings">What the operator wants; <c>null</c> for a server that is no front door.</param>
    /// <param name="folder">Where HAProxy's files are written.</param>
    public static IServiceCollection AddEdge(this IServiceCollection services, EdgeSettings? settings, string folder) => settings is null ? services : services
        .AddController(all => ActivatorUtilities.CreateInstance<EdgeSupervisor>(all, settings, folder));

    /// <summary>Adds the route.</summary>
    public static void MapEdge(this IEndpointRouteBuilder routes) => routes.MapCommands(Scopes.Operate).MapGet("/edge", async (IServiceProvider services, FleetState state, CancellationToken cancellation) =>
    {
        EdgeSupervisor keeper = services.GetService<EdgeSupervisor>() ?? throw new OperatorException(NoDoor);
        try
        {
            EdgeUse[] uses = [.. EdgeUse.Read(await keeper.Socket.AskAsync("show stat", cancellation), state.View.Fleet)];
            return new ApiResult(
                uses.Length == 0 ? "No server stands behind this front door yet." : string.Join('\n', uses.Select(use => string.Create(CultureInfo.InvariantCulture, $"{use.Server}  {use.State}  {use.Open} connections open, {use.Total} in all"))),
                () => new JsonArray([.. uses.Select(use => (JsonNode)new JsonObject { ["server"] = use.Server, ["state"] = use.State, ["open"] = use.Open, ["total"] = use.Total })]));
        }
        catch (SocketException error)
        {
            throw new OperatorException($"HAProxy does not answer: {error.Message} 'nexaloak logs' says why.", error);
        }
    }).WithSummary("How many connections this server, as a front door, leads to each other one.");
}
