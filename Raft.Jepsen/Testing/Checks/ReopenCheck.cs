using Raft.Core.StateMachine;
using Raft.Testing.Replicas;

namespace Raft.Testing.Checks;

/// <summary>Flushes and reopens a durable state machine after commands, after a batch without commands, and after a restore.</summary>
internal sealed class ReopenCheck(Subject subject, IReadOnlyList<Observation> baseline)
{
    private const string Running = "without a restart";
    private const string Reopened = "after OpenAsync";

    private const string LostState =
        "A restart changes the state: what OpenAsync loads does not belong to the stored position. Store every field with the position.";

    /// <param name="positions">After how many commands to reopen. The first is also that of the restored snapshot.</param>
    /// <param name="isSuspect">Replicas have diverged, so it also reopens after every command.</param>
    public Defect? Run(IReadOnlyList<int> positions, bool isSuspect) =>
        subject.Commands.Count == 0
            ? null
            : CheckBatches(positions.Append(1).Order())
                ?? CheckRestore(Math.Max(1, positions[0]))
                ?? (isSuspect ? CheckBatches(Enumerable.Range(1, subject.Commands.Count)) : null);

    private Defect? CheckBatches(IEnumerable<int> positions)
    {
        using var instance = new Rerun(subject);
        var stops = new Queue<int>(positions);
        while (instance.Position < subject.Commands.Count)
        {
            Defect? defect = Compare(instance, instance.ObserveNext(), LostState);
            if (defect is null && instance.Replica.HadCommands && stops.TryPeek(out int stop) && stop <= instance.Position)
            {
                stops.Dequeue();
                defect = Reopen(
                    instance,
                    "The position of a batch is lost in a restart. Store it in ApplyAsync, and sync it in FlushAsync."
                );
                defect ??= Compare(instance, instance.Replica.Observe(), LostState);
            }

            if (defect is not null)
            {
                return defect;
            }
        }

        instance.ApplyEmptyBatch();
        return Reopen(instance, "ApplyAsync does not store the position of a batch without commands. Store it for every batch.");
    }

    private Defect? CheckRestore(int position)
    {
        using var original = new Rerun(subject);
        original.SkipTo(position);
        using var follower = new Rerun(subject);
        follower.SkipTo(position / 2);
        follower.Restore(original.Save(), position);
        return Reopen(follower, "RestoreAsync does not store the position that it is given. Store it atomically with the restored state.")
            ?? (
                follower.FindDifference(baseline, Running, Reopened) is { } evidence
                    ? Incorrect($"A restart changes the state that was restored. Store every field in RestoreAsync.{evidence}")
                    : null
            );
    }

    private static Defect? Reopen(Rerun instance, string cause)
    {
        AppliedPosition flushed = instance.Replica.Position;
        instance.Replica.Flush();
        instance.Reopen();
        AppliedPosition stored = instance.Replica.Stored;
        if (stored.Index != flushed.Index)
        {
            return Incorrect($"{cause}\n  OpenAsync returned log index {stored.Index}, but it had flushed index {flushed.Index}");
        }

        return stored.Metadata.Span.SequenceEqual(flushed.Metadata.Span)
            ? null
            : Incorrect($"{cause}\n  OpenAsync returned log index {stored.Index}, but not the Metadata that belongs to it");
    }

    private Defect? Compare(Rerun instance, Observation seen, string cause)
    {
        if (baseline[instance.Position].Difference(Running, seen, Reopened) is not { } evidence)
        {
            return null;
        }

        using var original = new Rerun(subject);
        original.SkipTo(instance.Position);
        string fields = FieldComparison.Of(original, instance).Describe(Running, Reopened);
        return Incorrect(cause + Subject.Describe(subject.Commands, instance.Position) + evidence + fields);
    }

    private static Defect Incorrect(string message) => new(SimulationFailureKind.IncorrectResume, message);
}
