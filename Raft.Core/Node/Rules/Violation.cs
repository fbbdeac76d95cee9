using Raft.Core.StateMachine;

namespace Raft.Core.Node.Rules;

/// <summary>A broken rule, or an exception that a typed state machine does not allow. Both test tools judge a command by this.</summary>
/// <param name="Message">What is wrong.</param>
/// <param name="Cause">What the user's code threw.</param>
internal sealed record Violation(string Message, Exception? Cause = null)
{
    /// <summary>The line that follows the report of an exception in <c>Apply</c>.</summary>
    private const string HowToAllow =
        "If Apply is meant to throw this, return a refusal as its reply instead, or allow it in the state machine: "
        + "protected override bool AllowsException(Exception error) => error is ";

    /// <summary>How to allow the exception; <c>null</c> unless <c>Apply</c> threw.</summary>
    public string? Remedy { get; private init; }

    /// <summary>Judges the command that was applied last, or a state that no command led to.</summary>
    /// <param name="machine">The state machine, which may be wrapped in sessions.</param>
    /// <param name="failure">What a typed <c>Apply</c> threw on that command.</param>
    /// <param name="cancellationToken">Passed to the rules.</param>
    /// <remarks>Errors of the process, such as a failed disk, say nothing about the state. They are thrown, as from Apply.</remarks>
    public static async ValueTask<Violation?> FindAsync(object machine, Exception? failure, CancellationToken cancellationToken)
    {
        string running = "AllowsException";
        try
        {
            if (failure is not null && !IStateMachineWrapper.Find<IObservedStateMachine>(machine)!.Allows(failure))
            {
                return new($"Apply threw {Describe(failure)}", failure) { Remedy = $"{HowToAllow}{failure.GetType().Name};" };
            }

            running = "The check of the rules";
            return
                IStateMachineWrapper.Find<IStateRules>(machine) is { } rules
                && await rules.FindBrokenRuleAsync(cancellationToken).ConfigureAwait(false) is { } broken
                ? new($"A rule is broken: {broken}")
                : null;
        }
        catch (Exception error) when (!ProcessErrors.Contains(error) && !cancellationToken.IsCancellationRequested)
        {
            return new($"{running} threw {Describe(error)}", error);
        }
    }

    private static string Describe(Exception error) => $"{error.GetType().Name}: {error.Message}";
}
