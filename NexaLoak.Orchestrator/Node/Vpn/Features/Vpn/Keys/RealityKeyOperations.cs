using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Fleet.Access;
using NexaLoak.Orchestrator.Xray.Config;

namespace NexaLoak.Orchestrator.Features.Vpn.Keys;

/// <summary>The API for the fleet's REALITY key. No response contains the private key.</summary>
internal static class RealityKeyOperations
{
    private static readonly RealityKeyJson Json = new(ContractJson.CreateOptions());

    public static readonly ApiOperation<EmptyRequest, RealityKeyResponse> Get = new(
        Json,
        "getRealityKey",
        "GET /vpn/key",
        Scopes.Admin,
        "Show the fleet's REALITY public key.",
        (_, context) => context.Get<RealityKeyService>().Get()
    );

    public static readonly ApiOperation<RealityKeyRequest, RealityKeyUpdateResponse> Import = new(
        Json,
        "importRealityKey",
        "PUT /vpn/key",
        Scopes.Admin,
        "Make an existing REALITY private key the fleet's, so that its links stay valid.",
        (request, context) =>
            context.Get<RealityKeyService>().SetAsync(Parse(request.PrivateKey), request.Force, context.Caller.Name, context.Cancellation)
    );

    public static readonly ApiOperation<ForceRequest, RealityKeyUpdateResponse> Rotate = new(
        Json,
        "rotateRealityKey",
        "POST /vpn/key/rotate",
        Scopes.Admin,
        "Replace the fleet's REALITY key with a new one. All REALITY links change.",
        RotateAsync
    );

    /// <summary>Adds the routes.</summary>
    public static void MapRealityKey(this IEndpointRouteBuilder routes) => routes.MapOperations(Get, Import, Rotate);

    private static async Task<RealityKeyUpdateResponse> RotateAsync(ForceRequest request, RequestContext context)
    {
        RealityKeyUpdateResponse update = await context
            .Get<RealityKeyService>()
            .SetAsync(RealityKey.Generate(), request.Force, context.Caller.Name, context.Cancellation);
        return context.IsDryRun ? update with { PublicKey = null } : update;
    }

    private static RealityKey Parse(string text) =>
        RealityKey.Parse(text)
        ?? throw OperatorException.Invalid(
            "This is not a REALITY private key, so nothing was changed. "
                + "Give the 43 characters of \"privateKey\" in your Xray config, or the output of 'xray x25519'."
        );
}
