using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Membership.Leadership;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Features.Provisioning;

/// <summary>Lists what holds up provisioning, apart from pauses.</summary>
internal static class CloudObstacles
{
    /// <summary>One line for the shortage, for each provider that a voter cannot use, and for each server that waits.</summary>
    public static IReadOnlyList<string> Of(CloudPlan plan, FleetData fleet, long nowUnixMs) =>
        [
            .. plan.Limits is not null && fleet.Machines.Shortage is { } shortage ? [shortage.Description] : (string[])[],
            .. from cloud in plan.Clouds
            from voter in fleet.Nodes.Values
            from check in fleet.ProviderAccess.Of(voter)
            where check.IsFailure && check.Provider == ProviderCheck.Cloud(cloud.Name)
            where fleet.Membership.Votes(voter) && fleet.Server(voter).IsConnected
            select $"{voter.Name} cannot use {cloud.Name}: {check.Error}",
            .. from machine in fleet.Machines.Machines.Values
            where machine.Note.Length > 0 && machine.Stage is not (MachineStage.Serving or MachineStage.Gone)
            select $"{machine.Name} is {MachineReview.Describe(machine)}: {machine.Note}",
            .. from machine in fleet.Machines.Machines.Values
            where CapacityFindings.HasFailedToMove(machine, nowUnixMs)
            select $"{machine.Name} did not get a new address: {machine.Note}",
        ];
}
