using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Compatibility.P2prc;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Features.Relays;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Fleet.Relays;

namespace NexaLoak.Orchestrator.Compatibility.ApiV1;

/// <summary>The v1 routes for relays, including P2PRC's three lists.</summary>
internal static class RelaysV1
{
    public static V1Route[] Routes =>
        [
            new V1Route<PageRequest, Page<RelayResponse>>(RelayOperations.List, "GET /relays/", (_, context) =>
                RelayTable.Of(context.Fleet)
            )
            {
                Json = (_, context) => RelayTable.ToJson(context.Fleet),
            },
            P2prcList(RelayOperations.ListServers, "GET /relays/servers", context =>
                RelayLists.Servers(context.Fleet, context.Get<OwnSightings>().Responses)
            ),
            P2prcList(RelayOperations.List, "GET /relays/mappings", context => RelayLists.Mappings(context.Fleet)),
            P2prcList(RelayOperations.List, "GET /relays/addresses", context =>
                RelayLists.Addresses(context.Fleet, context.Get<OwnSightings>().Responses)
            ),
            new V1Route<RelayServerRequest, RelayServerResponse>(RelayOperations.EnableServer, "POST /relays/serve", (server, _) =>
                $"{server.Name} is now a relay for servers that are blocked or behind NAT. "
                + $"Open TCP and UDP ports {PortTable.First} to {PortTable.Last} in its firewall and in its provider's."
            )
            {
                DryRunText = (server, _) => $"{server.Name} would become a relay.",
            },
            new V1Route<RelayServerRequest, RelayServerResponse>(RelayOperations.DisableServer, "POST /relays/stop", (server, _) =>
                $"{server.Name} is no longer a relay. Other relays take over, if there are any."
            )
            {
                DryRunText = (server, _) => $"{server.Name} would no longer be a relay.",
            },
            new V1Route<PublicAddressRequest, PublicAddressResponse>(
                RelayOperations.SetPublicAddress,
                "POST /relays/disconnect",
                (server, _) =>
                    $"Users reach {server.Name} at {server.Address} from now on. It is published in DNS once it passes the health checks."
            )
            {
                Query = V1Query.Of(NetworkV1Json.Instance.V1RelayDisconnectQuery, query => new PublicAddressRequest(
                    query.Server,
                    query.Address
                )),
                DryRunText = (server, _) => $"Users would reach {server.Name} directly at {server.Address}, and no longer through relays.",
            },
            new V1Route<NatRequest, NatResponse>(NatOperations.RequestRelays, "POST /relays/wish", (nat, _) => Describe(nat))
            {
                Query = V1Query.Of(NetworkV1Json.Instance.V1RelayWishQuery, query => new NatRequest(
                    query.Through,
                    query.Port,
                    query.Without
                )),
                DryRunText = (_, _) => "Users would reach this server through relays. Nothing was changed.",
            },
        ];

    // Its text form is JSON too.
    private static V1Route<PageRequest, TResponse> P2prcList<TResponse>(
        ApiOperation<PageRequest, TResponse> operation,
        string route,
        Func<RequestContext, JsonNode> list
    )
        where TResponse : class =>
        new(operation, route, (_, context) => list(context).ToJsonString()) { Json = (_, context) => list(context) };

    private static string Describe(NatResponse nat)
    {
        string ports =
            nat.Ports.Count == 0
                ? ""
                : $", for its VPN service and {(nat.Ports.Count == 1 ? "port" : "ports")} "
                    + Words.List([.. nat.Ports.Select(port => $"{port}")]);
        string preferred = nat.PreferredRelayAvailable switch
        {
            null => "",
            true => $" {nat.PreferredRelay} is its relay, with a second one if available.",
            false => $" But there is no relay at {nat.PreferredRelay}: enable it with 'nexaloak servers relays enable NAME' on a voter. "
                + "Until then other relays are used, if there are any.",
        };
        return $"Users reach this server through relays from now on{ports}.{preferred} "
            + $"'nexaloak servers relays' on a voter shows which ones.";
    }
}
