using Raft.Core.Groups.Catalog;
using Raft.Core.Groups.Runtime;
using Raft.Core.Log;
using Raft.Core.Node.Scheduling;
using Raft.Core.StateMachine;

namespace Raft.Core.Groups;

/// <summary>The state machine of group 0: the list of groups. It refuses commands that are not from <see cref="RaftGroups"/>.</summary>
public sealed class GroupCatalog : ISnapshotStateMachine
{
    private static readonly byte[] NotACommand = "This node replicates the group catalog. Propose commands to a group."u8.ToArray();

    private volatile CatalogState _state = CatalogState.Empty;

    /// <summary>Creates an empty catalog.</summary>
    public GroupCatalog()
        : this(NodeScheduler.Default) { }

    internal GroupCatalog(NodeScheduler scheduler) => (Scheduler, Changed) = (scheduler, new ChangeSignal(scheduler.CompletionOptions));

    internal NodeScheduler Scheduler { get; }

    internal CatalogState State => _state;

    internal ChangeSignal Changed { get; }

    /// <inheritdoc/>
    /// <returns>Nothing, unless the command was refused.</returns>
    public ReadOnlyMemory<byte> Apply(in Entry entry)
    {
        if (CatalogCodec.Decode(entry.Payload) is not { } command)
        {
            return NotACommand;
        }

        Publish(_state.Apply(command, entry.Index));
        return default;
    }

    /// <inheritdoc/>
    public IStateMachineSnapshot Capture() => new Image(_state);

    /// <inheritdoc/>
    public void Restore(Stream content) => Publish(CatalogCodec.Read(content));

    private void Publish(CatalogState state)
    {
        _state = state;
        Changed.Raise();
    }

    private sealed class Image(CatalogState state) : IStateMachineSnapshot
    {
        public void WriteTo(Stream content, CancellationToken cancellationToken) => CatalogCodec.Write(state, content);

        public void Dispose() { }
    }
}
