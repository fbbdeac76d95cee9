using Raft.Core.Node;
using Raft.Core.Sessions;

namespace Raft.Core.Groups;

/// <summary>
/// This node's replica of one group. Once the group is removed, calls fail with <see cref="RaftStoppedException"/>, even if a new group
/// has the same name. Thread-safe.
/// </summary>
public sealed class RaftGroup
{
    private readonly object _stateMachine;
    private readonly RaftClient? _client;

    internal RaftGroup(GroupContext context, RaftNode node, object stateMachine, RaftClient? client)
    {
        (Name, Id) = (context.Name, context.Id);
        Node = node;
        _stateMachine = stateMachine;
        _client = client;
    }

    /// <inheritdoc cref="GroupContext.Name"/>
    public string Name { get; }

    /// <inheritdoc cref="GroupContext.Id"/>
    public GroupId Id { get; }

    /// <summary>The group's node. Its members follow those of the cluster, so a membership change made here is reverted.</summary>
    public IRaft Raft => Node;

    /// <summary>Proposes commands from any node, and applies each at most once.</summary>
    /// <exception cref="InvalidOperationException">The groups have no sessions.</exception>
    public RaftClient Client =>
        _client
        ?? throw new InvalidOperationException("These groups have no sessions. Use UseGroups(sessions: true), or Raft.ForwardAsync.");

    internal RaftNode Node { get; }

    /// <summary>The group's state machine on this node.</summary>
    /// <exception cref="InvalidCastException">It has another type.</exception>
    public T GetStateMachine<T>()
        where T : class => (T)_stateMachine;
}
