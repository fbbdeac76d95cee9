using NexaLoak.Orchestrator.Api.Operator;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Features.Provisioning;

namespace NexaLoak.Orchestrator.Doctor;

/// <summary>Has the running node check the cloud providers. Only the node can decrypt their tokens.</summary>
internal sealed class CloudsCheck : IDoctorCheck
{
    /// <inheritdoc/>
    public string Name => "clouds";

    /// <summary>Whether the node is a running voter. The status has its line on deletions only if there is a cloud config.</summary>
    public static bool AppliesTo(Patient patient) => patient is { Votes: true, Status.Deletions: not null };

    /// <summary>A provider is wrong if it can take no order. A single region that cannot is a hint.</summary>
    public static Finding Judge(IReadOnlyList<CloudCheck> checks)
    {
        CloudCheck[] regions =
        [
            .. checks.Where(check => check.State == CloudCheck.Ok && check.Target.Contains('/', StringComparison.Ordinal)),
        ];
        Finding[] problems =
        [
            .. from check in checks
            where check.State is CloudCheck.Failed or CloudCheck.Unreachable
            let isPartial = check.Target.Split('/') is [var cloud, _] && regions.Any(region => region.Target.Split('/')[0] == cloud)
            select new Finding(isPartial ? FindingState.Hint : FindingState.Wrong, $"{check.Target}: {check.Message}"),
        ];
        return Finding.Combine(problems)
            ?? Finding.Ok(
                regions.Length == 0
                    ? "The cloud config has no provider."
                    : $"Servers are available in {string.Join(", ", regions.Select(region => region.Target))}."
            );
    }

    /// <inheritdoc/>
    public async Task<Finding> LookAsync(Patient patient, CancellationToken cancellationToken)
    {
        using var node = new OperatorClient(patient.Configuration.DataDirectory);
        return Judge((await node.CallAsync(ProvisioningOperations.CheckClouds, new EmptyRequest(), cancellationToken)).Checks!);
    }
}
