using System.Globalization;
using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Api.Access;
using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Access;
using NexaLoak.Orchestrator.Fleet.Relays;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Features.Relays;

/// <summary>What an operator asks and says about servers that are reached through others.</summary>
internal static class RelayEndpoints
{
    /// <summary>Adds the routes of servers that vote.</summary>
    public static void MapRelays(this IEndpointRouteBuilder routes)
    {
        RouteGroupBuilder group = routes.MapCommands(Scopes.Operate).MapGroup("/relays");
        group.MapGet("/", (FleetState state) => new ApiResult(RelayTable.Of(state.View.Fleet), () => RelayTable.ToJson(state.View.Fleet))).WithSummary("Says which servers are reached through which others.");
        group.MapGet("/servers", (FleetState state, OwnSightings sightings) => ApiResult.Json(RelayLists.Servers(state.View.Fleet, sightings.Responses).ToJsonString())).WithSummary("The servers that lead others' users on, as P2PRC lists them.");
        group.MapGet("/mappings", (FleetState state) => ApiResult.Json(RelayLists.Mappings(state.View.Fleet).ToJsonString())).WithSummary("Which port leads to which server, as P2PRC lists them.");
        group.MapGet("/addresses", (FleetState state, OwnSightings sightings) => ApiResult.Json(RelayLists.Addresses(state.View.Fleet, sightings.Responses).ToJsonString())).WithSummary("Where users reach each server, as P2PRC lists them.");
        group.MapPost("/serve", (string? server, bool? dryRun, NodeDescription self, FleetRequests requests, CancellationToken cancellation) =>
            OfferAsync(server ?? self.Name, isOver: false, dryRun is true, requests, cancellation)).WithSummary("Lets a server lead the users of others on; by default this one.");
        group.MapPost("/stop", (string? server, bool? dryRun, NodeDescription self, FleetRequests requests, CancellationToken cancellation) =>
            OfferAsync(server ?? self.Name, isOver: true, dryRun is true, requests, cancellation)).WithSummary("Ends that.");
        group.MapPost("/disconnect", (string server, string address, bool? dryRun, FleetRequests requests, CancellationToken cancellation) =>
            RevealAsync(server, address, dryRun is true, requests, cancellation)).WithSummary("Says that a server is not behind NAT any more, and where users reach it.");
    }

    private static async Task<string> OfferAsync(string server, bool isOver, bool isDryRun, FleetRequests requests, CancellationToken cancellationToken)
    {
        var offer = new Command { OfferRelaying = new OfferRelaying { Name = server, IsOver = isOver } };
        if (isDryRun)
        {
            requests.Try(offer);
            return isOver ? $"{server} would lead nobody on any more." : $"{server} would lead the users of others on.";
        }

        await requests.SendAsync(offer, cancellationToken);
        return isOver
            ? $"{server} leads nobody on any more. Others take its place, as far as there are any."
            : string.Create(CultureInfo.InvariantCulture, $"{server} leads the users of others on where they need it. Let its firewall and its provider's pass the ports {PortTable.First} to {PortTable.Last}, by TCP and UDP.");
    }

    private static async Task<string> RevealAsync(string server, string address, bool isDryRun, FleetRequests requests, CancellationToken cancellationToken)
    {
        var direct = new Command { ReachDirectly = new ReachDirectly { Name = server, Address = address } };
        if (isDryRun)
        {
            requests.Try(direct);
            return $"Users would reach {server} at {address}, and through others no longer.";
        }

        await requests.SendAsync(direct, cancellationToken);
        return $"Users reach {server} at {address} from now on. It comes into the domain once the others have found it well.";
    }
}
