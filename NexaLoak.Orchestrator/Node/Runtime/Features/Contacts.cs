using System.Collections.Concurrent;

namespace NexaLoak.Orchestrator.Features;

/// <summary>When servers that don't vote were last heard here, by Raft id: of the others, Raft knows. Thread-safe.</summary>
internal sealed class Contacts(TimeProvider time)
{
    private readonly ConcurrentDictionary<ulong, long> _heard = new();

    /// <summary>A server has said something.</summary>
    public void Hear(ulong raftId) => _heard[raftId] = time.GetTimestamp();

    /// <summary>How long ago; <c>null</c> when it never did since this node's start.</summary>
    public TimeSpan? Since(ulong raftId) => _heard.TryGetValue(raftId, out long heard) ? time.GetElapsedTime(heard) : null;
}
