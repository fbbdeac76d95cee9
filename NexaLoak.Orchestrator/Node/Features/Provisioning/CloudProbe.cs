using NexaLoak.Orchestrator.Fleet.Membership.Leadership;
using NexaLoak.Orchestrator.Providers.Clouds;

namespace NexaLoak.Orchestrator.Features.Provisioning;

/// <summary>Checks that this voter can list the fleet's servers at each entry of the cloud config.</summary>
internal sealed class CloudProbe(CloudPlanReader plans) : IProviderProbe
{
    /// <inheritdoc/>
    public IEnumerable<string> Providers => plans.Current.Clouds.Select(cloud => ProviderCheck.Cloud(cloud.Name));

    /// <summary>Has an entry probed if its failure may come from this voter's network or address.</summary>
    public static void Report(ProviderErrors errors, string cloud, CloudException failure)
    {
        if (MayBeLocal(failure))
        {
            errors.Report(ProviderCheck.Cloud(cloud));
        }
    }

    /// <inheritdoc/>
    public async Task<string> CheckAsync(string provider, CancellationToken cancellationToken)
    {
        CloudInventory inventory = await CloudInventory.TakeAsync(
            plans.Current.Clouds.Where(cloud => ProviderCheck.Cloud(cloud.Name) == provider),
            cancellationToken
        );
        return inventory.Failures.Values.FirstOrDefault(MayBeLocal)?.Message ?? "";
    }

    private static bool MayBeLocal(CloudException failure) => failure.Failure is CloudFailure.Transient or CloudFailure.Unauthorized;
}
