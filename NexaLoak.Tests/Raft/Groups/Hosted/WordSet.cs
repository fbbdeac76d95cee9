using System.Collections.Immutable;
using System.Text;
using Raft.Core.Groups;
using Raft.Core.Log;
using Raft.Core.StateMachine;

namespace NexaLoak.Tests.Groups.Hosted;

/// <summary>A set of words, so that a command may be repeated.</summary>
internal sealed class WordSet(GroupContext group) : IStateMachine, IDisposable
{
    private volatile ImmutableSortedSet<string> _words = [];

    public GroupContext Group => group;

    public IReadOnlyCollection<string> Words => _words;

    public bool IsPoisoned { get; set; }

    public bool IsDisposed { get; private set; }

    public ReadOnlyMemory<byte> Apply(in Entry entry)
    {
        string word = Encoding.UTF8.GetString(entry.Payload.Span);
        _words = IsPoisoned ? throw new InvalidDataException("poisoned") : _words.Add(word);
        return default;
    }

    public void Dispose() => IsDisposed = true;
}
