using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Fleet.Access;
using NexaLoak.Orchestrator.Fleet.Vpn;
using NexaLoak.Orchestrator.Xray.Config;

namespace NexaLoak.Orchestrator.Features.Vpn;

/// <summary>The API for the VPN config, which exit nodes serve too. It needs the scope admin, because a config lists users.</summary>
internal static class VpnOperations
{
    /// <summary>The error before the first template.</summary>
    public const string NoDocument =
        "The fleet has no VPN config yet. Create one with 'nexaloak vpn preset reality', or set your own with 'nexaloak vpn set FILE'.";

    /// <summary>The serializer of all VPN operations.</summary>
    public static readonly VpnJson Json = new(ContractJson.CreateOptions());

    public static readonly ApiOperation<EmptyRequest, VpnTemplateResponse> GetTemplate = new(
        Json,
        "getVpnTemplate",
        "GET /vpn/template",
        Scopes.Admin,
        "Show the VPN config template.",
        (_, context) => context.Get<VpnTemplateService>().Get()
    );

    public static readonly ApiOperation<VpnTemplateRequest, VpnTemplateUpdateResponse> SetTemplate = new(
        Json,
        "setVpnTemplate",
        "PUT /vpn/template",
        Scopes.Admin,
        "Test a VPN config template, and roll it out to all servers.",
        (request, context) => SetAsync(request, context, basedOn: null)
    );

    public static readonly ApiOperation<EmptyRequest, VpnFileResponse> UploadFile = new(
        Json,
        "uploadVpnFile",
        "POST /vpn/files",
        Scopes.Admin,
        "Upload a geo file. This server keeps it for an hour, for a setVpnTemplate that names it.",
        async (_, context) =>
            new VpnFileResponse(await context.Get<EngineFiles>().AddAsync(context.Http.Request.Body, context.Cancellation))
    )
    {
        MaxUploadBytes = EngineBuild.MaxBytes,
    };

    public static readonly ApiOperation<ForceRequest, VpnTemplateUpdateResponse> RollBack = new(
        Json,
        "rollBackVpnTemplate",
        "POST /vpn/rollback",
        Scopes.Admin,
        "Roll out the VPN config template that was stable before the current one.",
        (request, context) => context.Get<VpnTemplateService>().RollBackAsync(request.Force, context.Caller.Name, context.Cancellation)
    );

    public static readonly ApiOperation<EmptyRequest, VpnConfigResponse> GetConfig = new(
        Json,
        "getVpnConfig",
        "GET /vpn/config",
        Scopes.Admin,
        "Show the config of this node's VPN service.",
        async (_, context) =>
        {
            // It has the private keys that the template only names.
            context.RequireMayRunPrograms("GET /vpn/config");
            return new VpnConfigResponse(await context.Get<ServedConfiguration>().ReadAsync(context.Cancellation));
        }
    );

    public static readonly ApiOperation<EmptyRequest, VpnStatusResponse> GetStatus = new(
        Json,
        "getVpnStatus",
        "GET /vpn/status",
        Scopes.Admin,
        "Show whether this node uses the latest template.",
        (_, context) => new VpnStatusResponse(context.Get<ServedConfiguration>().Refusal.NullIfEmpty())
    );

    public static readonly ApiOperation<EmptyRequest, InboundsResponse> GetInbounds = new(
        Json,
        "getVpnInbounds",
        "GET /vpn/inbounds",
        Scopes.Admin,
        "Show the stable config's inbounds, with their apps and health.",
        (_, context) =>
            new InboundsResponse(
                context.Get<VpnTemplateService>().ListInbounds(),
                !context.Fleet.LatestDocument.HasContentOf(context.Fleet.Vpn)
            )
    );

    /// <summary>Sets a template if the caller may use the files and sockets that it names.</summary>
    public static Task<VpnTemplateUpdateResponse> SetAsync(VpnTemplateRequest request, RequestContext context, ulong? basedOn)
    {
        if (!context.MayRunPrograms && LocalResources.FindAdded(context.Fleet.LatestDocument.Text, request.Content) is { } setting)
        {
            context.RequireMayRunPrograms(setting);
        }

        return context.Get<VpnTemplateService>().SetAsync(request, context.Caller.Name, basedOn, context.Cancellation);
    }

    /// <summary>Adds the routes.</summary>
    public static void MapVpn(this IEndpointRouteBuilder routes) =>
        routes.MapOperations(GetTemplate, SetTemplate, UploadFile, GetConfig, GetStatus);
}
