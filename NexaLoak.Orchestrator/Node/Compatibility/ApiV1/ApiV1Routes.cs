using NexaLoak.Orchestrator.Api.Pipeline;

namespace NexaLoak.Orchestrator.Compatibility.ApiV1;

/// <summary>API v1, which the CLI, the dashboard and the bots use. It is an adapter over the operations, and gets no new routes.</summary>
internal static class ApiV1Routes
{
    private static IEnumerable<V1Route> All =>
        [
            .. AccessV1.Routes,
            .. AlertsV1.Routes,
            .. AnnouncementsV1.Routes,
            .. BrandingV1.Routes,
            .. BackupsV1.Routes,
            .. BansV1.Routes,
            .. CertificatesV1.Routes,
            .. ControlChannelV1.Routes,
            .. CountriesV1.Routes,
            .. DnsV1.Routes,
            .. EdgeV1.Routes,
            .. GuestsV1.Routes,
            .. LeavingV1.Routes,
            .. MeshV1.Routes,
            .. ProvisioningV1.Routes,
            .. RelaysV1.Routes,
            .. SecretsV1.Routes,
            .. SpeedV1.Routes,
            .. StatusV1.Routes,
            .. TrafficV1.Routes,
            .. UpgradesV1.Routes,
            .. UsersV1.Routes,
            .. RealityKeyV1.Routes,
            .. VpnV1.Routes,
            .. WebhooksV1.Routes,
        ];

    /// <summary>An operation's first route.</summary>
    public static V1Route Of(ApiOperation operation) => All.First(route => route.Operation == operation);

    /// <summary>Adds the v1 route of each operation that this node serves. Call it after the features have added theirs.</summary>
    public static void MapApiV1(this IEndpointRouteBuilder routes)
    {
        HashSet<ApiOperation> served = [.. routes.Mapped<ApiOperation>()];
        foreach (V1Route route in All.Where(route => served.Contains(route.Operation)))
        {
            route.Operation.Map(routes, route.Prefix, route.Route, route, route.ServeAsync);
        }
    }
}
