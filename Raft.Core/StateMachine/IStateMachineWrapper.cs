namespace Raft.Core.StateMachine;

/// <summary>A wrapper around the application's state machine. The node unwraps it to find optional interfaces.</summary>
internal interface IStateMachineWrapper
{
    object Inner { get; }

    static T? Find<T>(object machine)
        where T : class => machine as T ?? (machine is IStateMachineWrapper wrapper ? Find<T>(wrapper.Inner) : null);
}
