namespace Raft.Core.StateMachine;

/// <summary>A layer before the application's state machine. The node looks behind it for an <see cref="IStateChecksum"/>.</summary>
internal interface IStateMachineWrapper
{
    object Inner { get; }
}
