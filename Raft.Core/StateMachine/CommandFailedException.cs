namespace Raft.Core.StateMachine;

/// <summary>
/// A <see cref="JsonStateMachine{TState, TCommand, TReply}"/> threw while applying a command. The state is unchanged, unless
/// <see cref="MayHaveChangedState"/> is set.
/// </summary>
/// <param name="message">The type and message of the original exception.</param>
public sealed class CommandFailedException(string message) : Exception(message)
{
    /// <summary>Whether the state has mutable members, which keep any change that the command made before it failed.</summary>
    public bool MayHaveChangedState { get; internal init; }
}
