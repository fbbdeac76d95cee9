using NexaLoak.Orchestrator.Fleet.Provisioning;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Monitoring.Summary;

/// <summary>Words how rented servers fare.</summary>
internal static class MachineReview
{
    /// <summary>How far a server is, in a few words.</summary>
    public static string Describe(Machine machine) => StageOf(machine).Text;

    /// <summary>The same as part of a finding.</summary>
    public static Message StageOf(Machine machine) =>
        machine is { IsTest: true, Stage: MachineStage.Installed } ? Message.Of("stage_set_up", $"set up") : StageOf(machine.Stage);

    /// <summary>A stage in a few words.</summary>
    public static string Describe(MachineStage stage) => StageOf(stage).Text;

    private static Message StageOf(MachineStage stage) => stage switch
    {
        MachineStage.Ordered => Message.Of("stage_ordered", $"ordered"),
        MachineStage.Created => Message.Of("stage_created", $"being made by its provider"),
        MachineStage.Addressed => Message.Of("stage_starting", $"starting"),
        MachineStage.Reached => Message.Of("stage_setting_up", $"being set up"),
        MachineStage.Installed => Message.Of("stage_joining", $"joining the fleet"),
        MachineStage.Joined => Message.Of("stage_testing", $"being tested before anybody gets its address"),
        MachineStage.Serving => Message.Of("stage_serving", $"serving"),
        MachineStage.Moving => Message.Of("stage_moving", $"getting another address"),
        MachineStage.Deleting => Message.Of("stage_deleting", $"being given back"),
        _ => Message.Of("stage_deleted", $"given back"),
    };
}
