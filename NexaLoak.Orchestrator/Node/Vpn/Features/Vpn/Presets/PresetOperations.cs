using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Fleet.Access;

namespace NexaLoak.Orchestrator.Features.Vpn.Presets;

/// <summary>The API for ready-made VPN configs.</summary>
internal static class PresetOperations
{
    private static readonly PresetJson Json = new(ContractJson.CreateOptions());

    public static readonly ApiOperation<PresetRequest, PresetResponse> Get = new(
        Json,
        "getVpnPreset",
        "GET /vpn/presets/{name}",
        Scopes.Admin,
        "Show a preset's VPN config template, for editing.",
        (request, context) => new PresetResponse(context.Get<PresetService>().Render(request, context.Fleet))
    );

    public static readonly ApiOperation<PresetRequest, PresetUpdateResponse> Apply = new(
        Json,
        "applyVpnPreset",
        "POST /vpn/presets/{name}",
        Scopes.Admin,
        "Make a preset the VPN config. The REALITY key, short IDs and paths are kept.",
        (request, context) => context.Get<PresetService>().ApplyAsync(request, context.Caller.Name, context.Cancellation)
    )
    {
        IsResumable = true,
    };

    /// <summary>Adds the routes.</summary>
    public static void MapPresets(this IEndpointRouteBuilder routes) => routes.MapOperations(Get, Apply);
}
