using System.CommandLine;
using NexaLoak.Orchestrator.Api.Operator;

namespace NexaLoak.Orchestrator.Commands;

/// <summary>Asks before an action that cannot be undone.</summary>
internal static class Confirmation
{
    /// <summary>The option that skips the question.</summary>
    public static Option<bool> Yes { get; } = new("--yes", "-y") { Description = "Do not ask for confirmation." };

    /// <summary>Whether to ask: a person is at the terminal, and has not agreed in advance.</summary>
    public static bool ShouldAsk(ParseResult arguments) =>
        !arguments.GetValue(Yes) && !Console.IsInputRedirected && !Console.IsOutputRedirected && !Console.IsErrorRedirected;

    /// <summary>For a probable mistake: asks in a terminal, and only warns a script.</summary>
    public static WarningHandler ForWarnings(ParseResult arguments) =>
        ShouldAsk(arguments) && !arguments.GetValue(LocalNode.Json)
            ? new(Asks: true, (warning, cancellation) => AskAsync($"Warning: {warning}\nContinue anyway?", cancellation))
            : WarnOnly;

    /// <summary>For a script, or a command that is about to ask anyway.</summary>
    public static WarningHandler WarnOnly { get; } =
        new(Asks: false, (warning, cancellation) => Console.Error.WriteLineAsync($"Warning: {warning}".AsMemory(), cancellation));

    /// <summary>Asks, and returns if the answer is yes.</summary>
    /// <exception cref="OperatorException">The answer is anything else.</exception>
    public static async Task AskAsync(string question, CancellationToken cancellationToken)
    {
        Console.Error.Write($"{question} [y/N] ");
        if ((await Console.In.ReadLineAsync(cancellationToken))?.Trim().ToLowerInvariant() is not ("y" or "yes"))
        {
            throw new OperatorException("Nothing was changed.");
        }
    }
}
