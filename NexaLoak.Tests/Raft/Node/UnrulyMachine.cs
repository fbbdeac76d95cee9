using Raft.Core.Log;
using Raft.Core.StateMachine;

namespace NexaLoak.Tests.Node;

/// <summary>A journal that does each step the way the test wants.</summary>
internal sealed class UnrulyMachine(JournalMachine journal) : ISnapshotStateMachine
{
    /// <summary>Makes of the journal's reply the one that is returned.</summary>
    public Func<ReadOnlyMemory<byte>, ReadOnlyMemory<byte>> Replies { get; init; } = static reply => reply;

    /// <summary>Makes of what the journal captured what is returned.</summary>
    public Func<IStateMachineSnapshot, IStateMachineSnapshot> Captures { get; init; } = static captured => captured;

    /// <summary>Lets the journal restore itself.</summary>
    public Action<JournalMachine, Stream> Restores { get; init; } = static (journal, content) => journal.Restore(content);

    /// <summary>Lets what the journal captured write itself.</summary>
    public Action<IStateMachineSnapshot, Stream, CancellationToken> Writes { get; init; }
        = static (captured, content, cancellationToken) => captured.WriteTo(content, cancellationToken);

    /// <summary>Runs when a captured state is released.</summary>
    public Action Releases { get; init; } = static () => { };

    public ReadOnlyMemory<byte> Apply(in Entry entry) => Replies(journal.Apply(entry));

    public IStateMachineSnapshot Capture()
    {
        IStateMachineSnapshot captured = Captures(journal.Capture());
        return captured is null ? null! : new Captured(this, captured);
    }

    public void Restore(Stream content) => Restores(journal, content);

    private sealed class Captured(UnrulyMachine machine, IStateMachineSnapshot captured) : IStateMachineSnapshot
    {
        public void WriteTo(Stream content, CancellationToken cancellationToken) => machine.Writes(captured, content, cancellationToken);

        public void Dispose()
        {
            captured.Dispose();
            machine.Releases();
        }
    }
}
