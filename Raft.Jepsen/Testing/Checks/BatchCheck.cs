using Raft.Core.Sessions;
using Raft.Jepsen.Simulation;
using Raft.Testing.Replicas;

namespace Raft.Testing.Checks;

/// <summary>Explains diverged replicas: compares an instance that gets one command at a time with one that gets random batches.</summary>
internal sealed class BatchCheck(Subject subject, RandomStream random)
{
    private const int Experiments = 16;

    /// <summary>The largest batch of an experiment has 2 to 2^8 commands.</summary>
    private const int SizeClasses = 8;

    private const string UndoAdvice = "A retry must first undo all changes of the failed attempt, also those in memory.";

    private List<Difference>? _differences;
    private bool _sawSingleAttempt;

    private List<Difference> Differences => _differences ??= [.. Compare(subject)];

    /// <summary>Blames a retry if the instances agree on batches that are read once, and differ on those that are read again.</summary>
    public Defect? FindWrongRetry() =>
        Differences.Count > 0 && Differences.TrueForAll(static difference => difference.WasRetried) && _sawSingleAttempt
            ? Diverged($"The results change when ApplyAsync reads a batch again. {UndoAdvice}")
            : null;

    /// <summary>Assumes that the state machine is deterministic.</summary>
    public Defect? FindDependenceOnBatches()
    {
        if (Differences.Count == 0)
        {
            return null;
        }

        if (subject.Machine.UseSessions && !Compare(WithConstantTime()).Any())
        {
            return Diverged(
                "The results depend on the LogClock at the start or end of a batch. Read the clock for each command, inside the loop."
            );
        }

        const string Cause = "The results depend on batch boundaries, which differ between nodes.";
        return Diverged(
            _sawSingleAttempt
                ? $"{Cause} Change the state for each command, never once per batch."
                : $"{Cause} ApplyAsync reads every batch more than once. {UndoAdvice}"
        );
    }

    private Defect Diverged(string cause) => new(SimulationFailureKind.DivergedReplicas, cause + Differences[0].Evidence);

    private Subject WithConstantTime()
    {
        SessionCodec.TryDecode(subject.Commands[0].Payload, out SessionCommand first);
        return subject with
        {
            Commands =
            [
                .. subject.Commands.Select(command => command with { Payload = SessionGate.WithTime(command.Payload, first.Time) }),
            ],
        };
    }

    private IEnumerable<Difference> Compare(Subject log) =>
        Enumerable.Range(0, Experiments).Select(i => Compare(log, maxSize: 2 << (i % SizeClasses))).OfType<Difference>();

    private Difference? Compare(Subject log, int maxSize)
    {
        using var single = new Rerun(log);
        using var batched = new Rerun(log);

        // The first entry comes alone, so that both clocks have left 1970 before a larger batch.
        for (int size = 1; batched.Position < log.Commands.Count; size = 1 + random.Below(maxSize))
        {
            int retries = single.Replica.Retries + batched.Replica.Retries;
            byte[][] replies = batched.ApplyBatch(Math.Min(size, log.Commands.Count - batched.Position));
            Observation last = batched.Replica.Observe();
            foreach (byte[] reply in replies)
            {
                Observation expected = single.ObserveNext();
                _sawSingleAttempt |= single.Replica is { HadCommands: true, WasRetried: false };
                Observation seen = (single.Position == batched.Position ? last : expected) with { Reply = reply };
                if (expected.Difference("with single commands", seen, $"with a batch of {replies.Length}") is { } evidence)
                {
                    bool wasRetried = single.Replica.Retries + batched.Replica.Retries > retries;
                    return new Difference(Subject.Describe(log.Commands, single.Position) + evidence, wasRetried);
                }
            }
        }

        return null;
    }

    private sealed record Difference(string Evidence, bool WasRetried);
}
