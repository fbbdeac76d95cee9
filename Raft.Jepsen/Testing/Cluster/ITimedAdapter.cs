using Raft.Core.StateMachine;

namespace Raft.Testing.Cluster;

/// <summary>An adapter whose replica uses sessions. The leader stamps its commands, as it does without the adapter.</summary>
internal interface ITimedAdapter : ITimedStateMachine
{
    ObservedReplica Replica { get; }

    ulong ITimedStateMachine.LogTime => Sessions.LogTime;

    private ITimedStateMachine Sessions => (ITimedStateMachine)Replica.Replica.Outermost;

    ReadOnlyMemory<byte> ITimedStateMachine.WithTime(ReadOnlyMemory<byte> command, ulong milliseconds) =>
        Sessions.WithTime(command, milliseconds);
}
