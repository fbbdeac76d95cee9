using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Api.Access;
using NexaLoak.Orchestrator.Compatibility.EtherGuard;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Access;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Fleet.Mesh.Guests;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Features.Mesh.Guests;

/// <summary>What an operator asks about machines in the mesh that are no servers of the fleet.</summary>
internal static class GuestEndpoints
{
    /// <summary>Adds the routes.</summary>
    public static void MapGuests(this IEndpointRouteBuilder routes)
    {
        RouteGroupBuilder group = routes.MapCommands(Scopes.Operate, read: Scopes.Operate).MapGroup("/mesh/guests");
        group.MapGet("/", (FleetState state) => List(state.View.Fleet)).WithSummary("The machines in the mesh that are no servers.");
        group.MapGet("/{name}", (string name, GuestDesk desk, FleetState state, ManageSettingsReader settings) => GuestFile.Of(state.View.Fleet, desk.Find(name), settings.Current.EdgeTemplate)).WithSummary("The WireGuard configuration of one, without its private key.");
        group.MapPost("/", async (string name, string key, ulong? id, string? gate, GuestDesk desk, FleetState state, ManageSettingsReader settings, CancellationToken cancellation) =>
        {
            var add = new AddGuest { Name = name, Id = id ?? 0, Gate = gate ?? "", Key = WireGuardKey.Parse(key) ?? throw new OperatorException("That is no public key of WireGuard. 'wg pubkey' prints the one that belongs to a private key.") };
            return GuestFile.Of(state.View.Fleet, await desk.AddAsync(add, cancellation), settings.Current.EdgeTemplate);
        }).WithSummary("Lets one in by its public key. The answer is its WireGuard configuration.");
        group.MapDelete("/{name}", async (string name, GuestDesk desk, CancellationToken cancellation) =>
        {
            Guest guest = desk.Find(name);
            await desk.RemoveAsync(guest, cancellation);
            return $"{guest.Name} has left the mesh.";
        }).WithSummary("Sends one away.");
        group.MapPost("/{name}/gate", async (string name, string server, GuestDesk desk, FleetState state, ManageSettingsReader settings, CancellationToken cancellation) =>
            GuestFile.Of(state.View.Fleet, await desk.MoveAsync(desk.Find(name), server, cancellation), settings.Current.EdgeTemplate)).WithSummary("Has one come through another server. The answer is its new WireGuard configuration.");
    }

    private static ApiResult List(FleetData fleet)
    {
        string GateOf(Guest guest) => fleet.NodeByRaftId(guest.Gate)?.Name ?? "";
        return new ApiResult(
            fleet.Guests.IsEmpty ? "All members of the mesh are servers. 'nexaloak mesh guests add NAME' lets another machine in."
                : string.Join('\n', fleet.Guests.Values.Select(guest => $"{guest.Name}  {PrivateAddress.Of(guest.Id)}  {(GateOf(guest) is { Length: > 0 } gate ? $"through {gate}" : $"through nobody: its server has left the fleet. 'nexaloak mesh guests move {guest.Name} SERVER'")}")),
            () => new JsonArray([.. fleet.Guests.Values.Select(guest => (JsonNode)new JsonObject { ["id"] = guest.Id, ["name"] = guest.Name, ["address"] = PrivateAddress.Of(guest.Id), ["gate"] = GateOf(guest) is { Length: > 0 } gate ? gate : null })]));
    }
}
