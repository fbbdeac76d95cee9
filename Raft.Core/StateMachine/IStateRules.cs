namespace Raft.Core.StateMachine;

/// <summary>
/// States what must be true of every state, including the initial one. Any kind of state machine may implement it. The simulation and
/// <c>raft-jepsen run</c> check the rules after every command and every restore. A node in production never calls them.
/// </summary>
public interface IStateRules
{
    /// <summary>
    /// Describes a rule that the current state breaks, or returns <c>null</c>. It must not change the state. No command is applied until
    /// the task completes. An exception counts as a broken rule.
    /// </summary>
    /// <param name="cancellationToken">Cancelled when the node stops.</param>
    ValueTask<string?> FindBrokenRuleAsync(CancellationToken cancellationToken);
}
