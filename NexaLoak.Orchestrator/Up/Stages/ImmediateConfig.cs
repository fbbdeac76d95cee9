using NexaLoak.Orchestrator.Api.Operator;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Features.Vpn;
using NexaLoak.Orchestrator.Features.Vpn.Geo;
using NexaLoak.Orchestrator.Features.Vpn.Rollouts;
using NexaLoak.Orchestrator.Xray.Config;

namespace NexaLoak.Orchestrator.Up.Stages;

/// <summary>Sets a VPN config on a fleet whose engine serves nobody yet, so that there is nothing for a rollout to protect.</summary>
internal static class ImmediateConfig
{
    /// <param name="node">A voter.</param>
    /// <param name="config">The config.</param>
    /// <param name="directory">The directory with its geo files on this machine.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    public static async Task<VpnTemplateUpdateResponse> SetAsync(
        OperatorClient node,
        string config,
        string directory,
        CancellationToken cancellationToken
    )
    {
        var request = new VpnTemplateRequest(config)
        {
            Force = true,
            Files = await GeoUploads.SendAsync(node, GeoNames.In(config, "The VPN config"), directory, cancellationToken),
        };
        VpnTemplateUpdateResponse update = await node.CallAsync(VpnOperations.SetTemplate, request, cancellationToken);
        try
        {
            await node.CallAsync(VpnRolloutOperations.Force, new(), cancellationToken);
        }
        catch (OperatorException error) when (error.Error == ApiError.Conflict)
        {
            // There is nothing to force if the config needed no rollout, or that has ended by itself.
            VpnRolloutResponse rollout = await node.CallAsync(VpnRolloutOperations.Get, new(), cancellationToken);
            if (rollout.StableRevision?.Split(' ')[0] != $"{update.Version}")
            {
                throw;
            }
        }

        return update;
    }
}
