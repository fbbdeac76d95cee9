using Raft.Testing.Replicas;

namespace Raft.Testing.Checks;

/// <summary>
/// Applies the commands to the model in log order. The cluster's clients have verified that this order respects the real-time order of
/// their calls, so it is a linearization if the model gives the same replies and states. No search for another order is needed.
/// </summary>
internal static class ModelCheck
{
    public static Defect? Run(Subject subject, Func<ReplicaContext, ISequentialModel> create, IReadOnlyList<Observation> baseline)
    {
        MachineDefinition definition = MachineDefinition.Of(create, static model => model.Query());
        using var model = new Rerun(subject with { Machine = definition with { UseSessions = subject.Machine.UseSessions } });
        return model.FindDifference(baseline, "of the cluster", "of the model") is { } evidence
            ? new Defect(SimulationFailureKind.NotLinearizable, $"The state machine disagrees with the model.{evidence}")
            : null;
    }
}
