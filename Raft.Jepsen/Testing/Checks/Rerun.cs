using Raft.Core.Log;
using Raft.Core.StateMachine;
using Raft.Testing.Replicas;

namespace Raft.Testing.Checks;

/// <summary>A new instance that applies a seed's commands outside the cluster, usually one at a time.</summary>
internal sealed class Rerun : IDisposable
{
    private readonly Subject _subject;
    private readonly RerunClock _clock;
    private readonly Lazy<string> _directory;

    public Rerun(Subject subject, bool isClockMoving = false)
    {
        (_subject, _clock, _directory) = (subject, new RerunClock(isClockMoving), subject.Workspace.NewDirectory());
        _clock.MoveTo(0);
        Replica = Open();
    }

    public Replica Replica { get; private set; }

    /// <summary>The number of commands that the state includes.</summary>
    public int Position { get; private set; }

    /// <summary>Applies commands up to the position, or as far as there are any.</summary>
    public void SkipTo(int position)
    {
        while (Position < Math.Min(position, _subject.Commands.Count))
        {
            ApplyBatch(1);
        }
    }

    /// <summary>Observes the current state, and then each remaining command.</summary>
    public IEnumerable<Observation> Observe()
    {
        yield return Replica.Observe();
        while (Position < _subject.Commands.Count)
        {
            yield return ObserveNext();
        }
    }

    public Observation ObserveNext() => Replica.Observe(ApplyBatch(1)[0]);

    /// <summary>Applies the next commands together, and returns their replies.</summary>
    public byte[][] ApplyBatch(int count)
    {
        LoggedCommand[] commands = [.. _subject.Commands.Skip(Position).Take(count)];
        Position += count;
        _clock.MoveTo(Position);
        return [.. Replica.Apply(commands).Select(reply => _subject.Machine.Unwrap(reply))];
    }

    /// <summary>Applies the no-op of a new leader, after the last command.</summary>
    public void ApplyEmptyBatch()
    {
        LoggedCommand last = _subject.Commands[^1];
        Replica.Apply(new CommandBatch(new Entry(last.Term + 1, last.Index + 1, EntryType.NoOp, default)), []);
    }

    /// <summary>Replaces a durable instance by a new one on the same files.</summary>
    public void Reopen()
    {
        Replica.Dispose();
        Replica = Open();
    }

    /// <summary>Applies the remaining commands, and stops at the first difference from the baseline.</summary>
    /// <returns>Indented lines that describe the difference; <c>null</c> if there is none.</returns>
    public string? FindDifference(IReadOnlyList<Observation> baseline, string baselineName, string name) =>
        Observe().Select(seen => baseline[Position].Difference(baselineName, seen, name)).FirstOrDefault(static text => text is not null)
            is { } difference
            ? Subject.Describe(_subject.Commands, Position) + difference
            : null;

    public byte[] Save()
    {
        // A timestamp in a snapshot's header is no part of the state.
        _clock.Reset();
        return Replica.Write(Replica.Capture());
    }

    public void Restore(byte[] snapshot, int position)
    {
        Replica.Restore(snapshot, LoggedCommand.IdAt(_subject.Commands, position));
        Position = position;
    }

    /// <summary>
    /// Whether the snapshots differ in more than the order of their bytes. False if two snapshots of this instance differ too, because
    /// the format is then no function of the state.
    /// </summary>
    public bool SnapshotDiffersFrom(Rerun other)
    {
        if (!_subject.Machine.CompareSnapshots || !Replica.CanSave)
        {
            return false;
        }

        byte[] own = Sorted(Save());
        return !own.SequenceEqual(Sorted(other.Save())) && own.SequenceEqual(Sorted(Save()));
    }

    public void Dispose() => Replica.Dispose();

    private static byte[] Sorted(byte[] bytes)
    {
        Array.Sort(bytes);
        return bytes;
    }

    private Replica Open() => Replica.Open(_subject.Machine, new ReplicaContext(_clock, _directory));
}
