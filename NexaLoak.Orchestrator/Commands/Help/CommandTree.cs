using System.CommandLine;

namespace NexaLoak.Orchestrator.Commands.Help;

/// <summary>Navigates the commands as help, completion and suggestions present them.</summary>
internal static class CommandTree
{
    /// <summary>The command as it is typed, such as <c>nexaloak users add</c>.</summary>
    public static string FullName(this Command command) =>
        command.Parents.OfType<Command>().FirstOrDefault() is { } parent ? $"{parent.FullName()} {command.Name}" : "nexaloak";

    /// <summary>The subcommands that are not hidden.</summary>
    public static IEnumerable<Command> VisibleSubcommands(this Command command) => command.Subcommands.Where(one => !one.Hidden);

    /// <summary>All visible commands below this one, each before its own subcommands.</summary>
    public static IEnumerable<Command> Descendants(this Command command) =>
        command.VisibleSubcommands().SelectMany(one => one.Descendants().Prepend(one));

    /// <summary>The subcommand of that name, even a hidden one; <c>null</c> if there is none.</summary>
    public static Command? Find(this Command command, string name) => command.Subcommands.FirstOrDefault(one => one.Name == name);

    /// <summary>The same for a path of names.</summary>
    public static Command? Resolve(this Command command, IEnumerable<string> names) =>
        names.Aggregate<string, Command?>(command, (parent, name) => parent?.Find(name));

    /// <summary>The visible options that the command accepts, including inherited ones such as <c>--help</c>.</summary>
    public static IEnumerable<Option> VisibleOptions(this Command command) =>
        command
            .Options.Where(option => !option.Hidden)
            .Concat(command.Parents.OfType<Command>().Take(1).SelectMany(VisibleOptions).Where(option => option.Recursive));

    /// <summary>The option's name, then its aliases.</summary>
    public static IEnumerable<string> Spellings(this Option option) => option.Aliases.Prepend(option.Name);

    /// <summary>Whether a value may follow the option. A flag takes none.</summary>
    public static bool TakesValue(this Option option) => option.Arity.MinimumNumberOfValues > 0 || option.ValueType == typeof(string);

    /// <summary>The first sentence of the description, without its period.</summary>
    public static string Summary(this Symbol symbol) => (symbol.Description ?? "").Split(". ")[0].TrimEnd('.');
}
