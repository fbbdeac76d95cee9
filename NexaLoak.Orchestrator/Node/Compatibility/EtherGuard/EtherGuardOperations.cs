using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Features;
using NexaLoak.Orchestrator.Features.Mesh;
using NexaLoak.Orchestrator.Fleet.Access;
using NexaLoak.Orchestrator.Fleet.Secrets;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Compatibility.EtherGuard;

/// <summary>The operations that take EtherGuard's configuration files.</summary>
internal static class EtherGuardOperations
{
    public static readonly ApiOperation<ContentRequest, EtherGuardConfigResponse> SetConfig = new(
        MeshOperations.Json,
        "setEtherGuardConfig",
        "PUT /mesh/etherguard-config",
        Scopes.Admin,
        "Set the passwords of EtherGuard's manage API, and the template for external peers.",
        SetConfigAsync
    );

    public static readonly ApiOperation<ContentRequest, MeshResponse> SetRoutes = new(
        MeshOperations.Json,
        "setMeshRoutes",
        "PUT /mesh/routes",
        Scopes.Operate,
        "Set the routes of a mesh in static mode from EtherGuard's NextHopTable.",
        SetRoutesAsync
    )
    {
        Recover = (_, context) => MeshMapping.ToResponse(context.Fleet),
    };

    private static async Task<EtherGuardConfigResponse> SetConfigAsync(ContentRequest request, RequestContext context)
    {
        ManageSettings settings = OperatorException.Validate(() => ManageSettings.Parse(request.Content));
        await context.Get<IFleetSecrets>().SetAsync(SecretNames.ManageApi, settings.ToText(), context.Caller.Name, context.Cancellation);
        return settings.ToResponse();
    }

    private static async Task<MeshResponse> SetRoutesAsync(ContentRequest request, RequestContext context)
    {
        await context.SendAsync(
            new Command { SetNextHops = OperatorException.Validate(() => NextHopTable.Parse(request.Content, context.Fleet)) }
        );
        return MeshMapping.ToResponse(context.Fleet);
    }
}
