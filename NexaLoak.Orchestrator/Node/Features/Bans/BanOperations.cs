using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Fleet.Access;
using NexaLoak.Orchestrator.Fleet.Secrets;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Features.Bans;

/// <summary>The API for bans and for the observers that detect them.</summary>
internal static class BanOperations
{
    /// <summary>The serializer of all ban and probe operations.</summary>
    public static readonly BansJson Json = new(ContractJson.CreateOptions());

    public static readonly ApiOperation<PageRequest, Page<BanResponse>> List = new(
        Json,
        "listBans",
        "GET /bans",
        Scopes.Read,
        "List each server's ban state, and which networks reach it.",
        (request, context) =>
            context.Page(request, context.Fleet.Nodes.Values, node => node.Name, node => BanMapping.ToResponse(node, context.Fleet.Bans))
    );

    public static readonly ApiOperation<NameRequest, BanResponse> Confirm = new(
        Json,
        "confirmBan",
        "POST /bans/{name}/confirm",
        Scopes.Operate,
        "Mark a server as banned, which removes it from DNS.",
        (request, context) => SettleAsync(request, isBanned: true, context)
    )
    {
        Recover = Read,
    };

    public static readonly ApiOperation<NameRequest, BanResponse> Clear = new(
        Json,
        "clearBan",
        "POST /bans/{name}/clear",
        Scopes.Operate,
        "Mark a server as not banned, and dismiss the current reports.",
        (request, context) => SettleAsync(request, isBanned: false, context)
    )
    {
        Recover = Read,
    };

    public static readonly ApiOperation<PageRequest, Page<ObserverResponse>> ListObservers = new(
        Json,
        "listObservers",
        "GET /observers",
        Scopes.Read,
        "List the configured observers, without their addresses.",
        (request, context) =>
            context.Page(
                request,
                context.Get<ObservationPlanReader>().Current.Sources,
                source => source.Name,
                source => BanMapping.ToObserver(source, context.Get<ObservationPlanReader>().Current, context.Fleet)
            )
    );

    public static readonly ApiOperation<ContentRequest, ObserverConfigResponse> SetObserverConfig = new(
        Json,
        "setObserverConfig",
        "PUT /observer-config",
        Scopes.Operate,
        "Replace the observer configuration.",
        SetObserverConfigAsync
    );

    /// <summary>Adds the routes.</summary>
    public static void MapBans(this IEndpointRouteBuilder routes)
    {
        routes.MapOperations(List, Confirm, Clear, ListObservers, SetObserverConfig);
        routes.MapOperations(ProbeOperations.List, ProbeOperations.Create, ProbeOperations.Delete);
        routes.MapOperations(SpareAddressOperations.List, SpareAddressOperations.Add, SpareAddressOperations.Remove);
    }

    private static async Task<BanResponse> SettleAsync(NameRequest request, bool isBanned, RequestContext context)
    {
        await context.SendAsync(
            new Command
            {
                SettleBan = new SettleBan { Name = request.Name, IsBanned = isBanned },
            }
        );
        return Read(request, context);
    }

    private static BanResponse Read(NameRequest request, RequestContext context) =>
        BanMapping.ToResponse(
            context.Fleet.Nodes.GetValueOrDefault(request.Name) ?? throw OperatorException.NotFound($"{request.Name} has left the fleet."),
            context.Fleet.Bans
        );

    private static async Task<ObserverConfigResponse> SetObserverConfigAsync(ContentRequest request, RequestContext context)
    {
        ObservationPlan plan = OperatorException.Validate(() => context.Get<ObservationDocument>().Read(request.Content, context.Fleet));
        await context.Get<IFleetSecrets>().SetAsync(SecretNames.Observers, request.Content, context.Caller.Name, context.Cancellation);
        ObserverInterval[] intervals =
        [
            .. plan.Sources.Select(one => new ObserverInterval(one.Name, plan.IntervalOf(one, context.Fleet).TotalSeconds)),
        ];
        return new ObserverConfigResponse(
            [.. plan.Sources.Select(source => source.Name)],
            intervals.Select(one => one.IntervalSeconds).DefaultIfEmpty(plan.Every.TotalSeconds).Min(),
            [.. plan.Sources.Select(source => BanMapping.ToQuota(source, plan, context.Fleet)).OfType<ObserverQuota>()],
            intervals
        );
    }
}
