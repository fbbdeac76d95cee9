using System.Globalization;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Mvc;
using NexaLoak.Orchestrator.Api.Access;
using NexaLoak.Orchestrator.Compatibility.EtherGuard;
using NexaLoak.Orchestrator.Features.Mesh.Guests;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Access;

namespace NexaLoak.Orchestrator.Features.Mesh;

/// <summary>What an operator asks about the private network over all servers.</summary>
internal static class MeshEndpoints
{
    /// <summary>Adds the routes of a voter.</summary>
    public static void MapMesh(this IEndpointRouteBuilder routes)
    {
        RouteGroupBuilder group = routes.MapCommands(Scopes.Operate).MapGroup("/mesh");
        group.MapGet("/", (FleetState state) => new ApiResult(MeshTable.Of(state.View.Fleet), () => MeshTable.ToJson(state.View.Fleet))).WithSummary("Who reaches whom in how many milliseconds, and which way traffic takes.");
        group.MapGet("/path", (string from, string to, FleetState state) => MeshTable.PathOf(state.View.Fleet, from, to)).WithSummary("The way that traffic takes from one server to another.");
        group.MapPost("/on", (MeshDesk desk, CancellationToken cancellation) => desk.SwitchAsync(isOn: true, cancellation)).WithSummary("Connects all servers by a private network.");
        group.MapPost("/off", (MeshDesk desk, CancellationToken cancellation) => desk.SwitchAsync(isOn: false, cancellation)).WithSummary("Takes that network away.");
        group.MapPost("/settings", ([FromQuery] string[] set, MeshDesk desk, CancellationToken cancellation) => desk.ChangeAsync(set, cancellation)).WithSummary("Changes how it measures and decides, by NAME=VALUE.");
        group.MapPost("/cost", (string server, string ms, MeshDesk desk, CancellationToken cancellation) => desk.SetCostAsync(server, ms, cancellation)).WithSummary("Says what a way has to save to lead through a server.");
        group.MapPost("/latency", (string from, string to, string ms, MeshDesk desk, CancellationToken cancellation) => desk.SetLatencyAsync(from, to, ms, cancellation)).WithSummary("Says how long a link takes, in place of what is measured.");
        routes.MapMeshMessages();
        routes.MapGuests();
        routes.MapManage();
    }

    /// <summary>Adds those that every server has.</summary>
    public static void MapMeshMessages(this IEndpointRouteBuilder routes)
    {
        RouteGroupBuilder group = routes.MapCommands(Scopes.Operate).MapGroup("/mesh/messages");
        group.MapGet("/", (MeshMessenger messenger) => List(messenger.Messages)).WithSummary("What other servers have sent to this one through the mesh.");
        group.MapPost("/", (string text, MeshMessenger messenger, CancellationToken cancellation) => messenger.SendAsync(text, cancellation)).WithSummary("Sends a line to all other servers through the mesh.");
    }

    private static ApiResult List(IReadOnlyList<MeshMessage> messages) => new(
        messages.Count == 0 ? "Nothing has come through the mesh since this node's start." : string.Join('\n', messages.Select(one => string.Create(CultureInfo.InvariantCulture, $"{one.At:yyyy-MM-dd HH:mm:ss} UTC  {one.From}  {one.Text}"))),
        () => new JsonArray([.. messages.Select(one => (JsonNode)new JsonObject { ["at"] = one.At, ["from"] = one.From, ["text"] = one.Text })]));
}
