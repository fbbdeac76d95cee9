using Raft.Core.StateMachine.Shapes;

namespace Raft.Core.StateMachine;

/// <summary>The node or simulation that runs an <see cref="IObservedStateMachine"/>.</summary>
internal interface IStateMachineObserver
{
    /// <summary>False while the state may not be the acknowledged one. Thread-safe.</summary>
    bool IsStateTrusted => true;

    /// <summary>Reports an unsupported member of the state, at the start or when a snapshot shows it. Thread-safe.</summary>
    void OnProblem(ShapeProblem problem);

    /// <summary>Called after each command by the thread that applies it, with the exception that failed it, if any.</summary>
    void OnApplied(ulong index, Exception? failure);

    /// <summary>The exception that ends a wait, or <c>null</c> while the state follows the cluster. Thread-safe.</summary>
    Exception? FindWaitError();
}
