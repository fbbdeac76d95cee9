using System.Collections.Concurrent;

namespace Raft.Transport.Grpc.Hosting;

/// <summary>What <see cref="RaftHostedService"/> stops before the node, whatever order the host stops its services in.</summary>
internal sealed class NodeDependents
{
    /// <summary>Each cancels one leader work, and waits until it has ended or the token is cancelled.</summary>
    public ConcurrentQueue<Func<CancellationToken, Task>> LeaderWork { get; } = new();

    /// <summary>The groups, whose leaders need the transport to hand over.</summary>
    public IAsyncDisposable? Groups { get; set; }

    /// <summary>Completes when the groups' state machines have returned from their last calls.</summary>
    public Task GroupsReleased { get; set; } = Task.CompletedTask;
}
