using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Fleet.Access;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Fleet.Relays;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Features.Relays;

/// <summary>The API for servers that users reach through other servers.</summary>
internal static class RelayOperations
{
    /// <summary>The serializer of all relay operations.</summary>
    public static readonly RelaysJson Json = new(ContractJson.CreateOptions());

    public static readonly ApiOperation<PageRequest, Page<RelayResponse>> List = new(
        Json,
        "listRelays",
        "GET /relays",
        Scopes.Read,
        "List which servers are reached through which others.",
        (request, context) => context.Page(request, context.Fleet.Relays.Relays.Values, relay => Paging.KeyOf(relay.Number), ToResponse)
    );

    public static readonly ApiOperation<PageRequest, Page<RelayServerResponse>> ListServers = new(
        Json,
        "listRelayServers",
        "GET /relay-servers",
        Scopes.Read,
        "List the servers that may relay traffic to others.",
        (request, context) =>
            context.Page(
                request,
                context.Fleet.Nodes.Values.Where(node => context.Fleet.Relays.Entries.Contains(node.Name)),
                node => node.Name,
                node => new RelayServerResponse(node.Name, node.Address, Enabled: true)
            )
    );

    public static readonly ApiOperation<RelayServerRequest, RelayServerResponse> EnableServer = new(
        Json,
        "enableRelayServer",
        "PUT /relay-servers/{server}",
        Scopes.Operate,
        "Allow a server to relay traffic to others.",
        (request, context) => SwitchAsync(request, isEnabled: true, context)
    );

    public static readonly ApiOperation<RelayServerRequest, RelayServerResponse> DisableServer = new(
        Json,
        "disableRelayServer",
        "DELETE /relay-servers/{server}",
        Scopes.Operate,
        "Stop a server from relaying traffic.",
        (request, context) => SwitchAsync(request, isEnabled: false, context)
    );

    public static readonly ApiOperation<PublicAddressRequest, PublicAddressResponse> SetPublicAddress = new(
        Json,
        "setPublicAddress",
        "PUT /servers/{name}/public-address",
        Scopes.Operate,
        "Set the address of a server that is no longer behind NAT. Its relays end.",
        SetPublicAddressAsync
    )
    {
        Recover = (request, _) => new PublicAddressResponse(request.Name, request.Address),
    };

    /// <summary>Adds the routes of a voter.</summary>
    public static void MapRelays(this IEndpointRouteBuilder routes) =>
        routes.MapOperations(List, ListServers, EnableServer, DisableServer, SetPublicAddress);

    private static async Task<RelayServerResponse> SwitchAsync(RelayServerRequest request, bool isEnabled, RequestContext context)
    {
        string name = request.Server ?? context.Get<NodeDescription>().Name;
        await context.SendAsync(
            new Command
            {
                OfferRelaying = new OfferRelaying { Name = name, IsOver = !isEnabled },
            }
        );
        FleetNode? node = context.Fleet.Nodes.GetValueOrDefault(name);
        return new RelayServerResponse(name, node?.Address ?? "", isEnabled);
    }

    private static async Task<PublicAddressResponse> SetPublicAddressAsync(PublicAddressRequest request, RequestContext context)
    {
        await context.SendAsync(
            new Command
            {
                ReachDirectly = new ReachDirectly { Name = request.Name, Address = request.Address },
            }
        );
        return new PublicAddressResponse(request.Name, request.Address);
    }

    private static RelayResponse ToResponse(Relay relay) =>
        new(
            relay.Number,
            relay.Exit,
            relay.Entry,
            relay.EntryAddress,
            relay.State switch
            {
                RelayState.Open => "up",
                RelayState.Shut => "down",
                _ => "pending",
            },
            [.. relay.Ports.Select(port => new RelayPortMapping(port.Public, port.Target))],
            relay.IsReverse,
            relay.Trouble.Length == 0 ? null : relay.Trouble
        );
}
