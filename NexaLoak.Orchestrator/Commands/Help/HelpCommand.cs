using System.CommandLine;

namespace NexaLoak.Orchestrator.Commands.Help;

/// <summary><c>nexaloak help</c>: the same as <c>--help</c> after the named command.</summary>
internal static class HelpCommand
{
    /// <summary>The command's name.</summary>
    public const string Name = "help";

    public static Command Build()
    {
        var topic = new Argument<string[]>("COMMAND")
        {
            Description = "A command, with its subcommands. Without it, list all commands.",
            Arity = ArgumentArity.ZeroOrMore,
        };
        var command = new Command(Name, "Show a command's options and examples.") { topic };

        // The last line of the root page names it.
        command.Hidden = true;
        command.SetAction(
            (arguments, _) => CommandLine.RunAsync(arguments.RootCommandResult.Command, [.. arguments.GetValue(topic) ?? [], "--help"])
        );
        return command.WithExamples("nexaloak help users add");
    }
}
