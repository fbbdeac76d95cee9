using NexaLoak.Orchestrator.Fleet.Provisioning;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Monitoring.Summary;

/// <summary>Finds what there is to say about servers that the fleet rents, or would like to.</summary>
internal static class MachineFindings
{
    // So long after the last try the operator has seen why, or nobody minds.
    private const long MemoryMs = 6 * 3_600_000L;

    // The leader ends its current step before it gives up a stage.
    private const long GiveUpMs = 15 * TimeSpan.MillisecondsPerMinute;

    /// <summary>What there is to say.</summary>
    public static IEnumerable<Verdict> Of(FleetData fleet, NodeView view)
    {
        FleetMachines machines = fleet.Machines;
        return machines.Limits is null && machines.Machines.IsEmpty ? DeletionFindings.Of(fleet, view) :
        [
            .. DeletionFindings.Of(fleet, view),
            .. machines.Machines.Values.Select(machine => UnderWay(machine, view)).OfType<Verdict>(),
            .. machines.Machines.Values.Where(machine => IsGivenUp(machines, machine, view.NowUnixMs)).Select(GivenUp),
            .. Held(fleet, view.NowUnixMs),
            .. CapacityFindings.Of(fleet, view.NowUnixMs),
        ];
    }

    private static Verdict? UnderWay(Machine machine, NodeView view) => machine.StageLimit is not { } limit ? null : new Wait(
        Message.Of("server_stage", $"{machine.Name:server} is {MachineReview.StageOf(machine):stage}"),
        machine.StageUnixMs,
        Message.Join(
            " ",
            Message.Of("provisioned_in", $"{machine.Name:server} was provisioned in {machine.Place:region}, {machine.Cause:cause}."),
            Words.Sentence(machine.Note)),
        (long)limit.TotalMilliseconds + GiveUpMs,
        Message.Join(
            " ",
            Wait.SeeLog(view.Leader ?? view.Name),
            machine.IsComing
                ? Message.Of("delete_unless_used", $"Run {Advised.DeleteCloudServer(machine.Name):delete} unless it has users.")
                : "")).At(view.NowUnixMs);

    private static bool IsGivenUp(FleetMachines machines, Machine machine, long nowUnixMs) =>
        machine is { Stage: MachineStage.Gone, ServedUnixMs: 0, Failure.Length: > 0 } && nowUnixMs - machine.StageUnixMs < MemoryMs
        && (machine.IsMade || machine.IsRequested) && !machine.IsTest
        && machines.Machines.Values.All(other => other.After != machine.Id && (other.OrderedUnixMs <= machine.OrderedUnixMs || other.ServedUnixMs == 0));

    private static Verdict GivenUp(Machine machine) => new(
        VerdictLevel.NeedsYou,
        Message.Of("setup_failed", $"{machine.Name:server} could not be set up in {machine.Place:region}"),
        machine.StageUnixMs,
        machine.IsMade
            ? Message.Of("server_deleted", $"{machine.Name:server} was deleted: {Words.Sentence(machine.Failure):error}")
            : Message.Of("server_not_created", $"{machine.Name:server} was not created: {Words.Sentence(machine.Failure):error}"),
        Message.Of("retry_provisioning",
            $"If the fleet does not retry within minutes, fix the cause. {Advised.OrderServer():order} retries immediately."));

    private static IEnumerable<Verdict> Held(FleetData fleet, long nowUnixMs) =>
        from node in fleet.Nodes.Values
        where fleet.Server(node).NeedsReplacementSince is not null
            && fleet.Machines.Machines.Values.All(machine => MachineMembers.ReplacedBy(fleet, machine) != node)
        let refusal = MachineGates.WhyNotOrder(fleet, new OrderMachine { Replaces = node.Name }, nowUnixMs)
        where refusal is not null && refusal != fleet.Machines.Shortage?.Reason
        select new Verdict(VerdictLevel.NeedsYou,
            Message.Of("no_replacement", $"No replacement for {node.Name:server} can be provisioned"), 0, "", refusal);
}
