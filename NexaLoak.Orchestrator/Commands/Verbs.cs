using System.CommandLine;
using NexaLoak.Orchestrator.Commands.Help;

namespace NexaLoak.Orchestrator.Commands;

/// <summary>Builds the subcommands of a noun.</summary>
internal static class Verbs
{
    /// <summary>A command that asks a node, with its arguments and options, and the common ones.</summary>
    public static Command Create(string name, string description, params Symbol[] symbols)
    {
        var command = new Command(name, description);
        Array.ForEach([.. symbols.OfType<Argument>()], command.Arguments.Add);
        Array.ForEach([.. symbols.OfType<Option>(), LocalNode.Config, LocalNode.Json], command.Options.Add);
        return command;
    }

    public static Command With(this Command noun, params Command[] verbs)
    {
        Array.ForEach(verbs, noun.Subcommands.Add);
        return noun;
    }

    /// <summary>Adds a verb with one argument, which earlier versions took directly after the noun.</summary>
    /// <param name="noun">The noun.</param>
    /// <param name="verb">The verb.</param>
    /// <param name="run">The action of both. It gets the argument, or <c>null</c> for the noun alone.</param>
    public static Command WithChange(this Command noun, Command verb, Func<string?, ParseResult, CancellationToken, Task<int>> run)
    {
        var current = (Argument<string?>)verb.Arguments.Single();
        var released = new Argument<string?>(current.Name) { Arity = ArgumentArity.ZeroOrOne, Hidden = true };
        noun.Add(released);
        noun.Subcommands.Insert(0, verb);
        noun.SetAction(
            (arguments, cancellation) =>
                run(
                    arguments.CommandResult.Command.Arguments.Contains(released) ? arguments.GetValue(released) : null,
                    arguments,
                    cancellation
                )
        );
        verb.SetAction((arguments, cancellation) => run(arguments.GetValue(current), arguments, cancellation));
        return noun;
    }

    /// <summary>Gives a name to what the noun does alone, which must be set already.</summary>
    /// <param name="noun">The noun.</param>
    /// <param name="example">The whole command line, which ends with the verb.</param>
    /// <param name="description">The verb's description.</param>
    public static Command WithDefaultVerb(this Command noun, string example, string description)
    {
        Command verb = Create(example.Split(' ')[^1], description).WithExamples(example);
        verb.Action = noun.Action;
        noun.Subcommands.Insert(0, verb);
        return noun;
    }
}
