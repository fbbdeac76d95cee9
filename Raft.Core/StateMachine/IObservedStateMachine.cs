namespace Raft.Core.StateMachine;

/// <summary>A state machine that catches its own exceptions and has waiting readers, and so needs a link to what runs it.</summary>
internal interface IObservedStateMachine
{
    /// <summary>Whether the application has stated any rules.</summary>
    bool HasRules { get; }

    /// <summary>Whether the test tools accept this exception from a command.</summary>
    bool Allows(Exception error);

    /// <summary>Call it before the first command or restore.</summary>
    void Attach(IStateMachineObserver observer);

    /// <summary>Makes all waiting readers call <see cref="IStateMachineObserver.FindWaitError"/> again. Thread-safe.</summary>
    void WakeReaders();
}
