namespace Raft.Core.StateMachine;

/// <summary>A <see cref="JsonStateMachine{TState, TCommand, TReply}"/> threw while applying a command. The state is unchanged.</summary>
/// <param name="message">The type and message of the original exception.</param>
public sealed class CommandFailedException(string message) : Exception(message);
