using System.CommandLine;
using NexaLoak.Orchestrator.Commands.Help;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Features.Membership.Locations;
using NexaLoak.Orchestrator.Fleet.Countries;

namespace NexaLoak.Orchestrator.Commands;

/// <summary><c>nexaloak servers edit</c>: sets a server's title and country.</summary>
internal static class ServerEditCommand
{
    private static readonly Option<string?> Title = new("--title")
    {
        Description = "The name of its location in users' apps. Servers may share one. '' removes it.",
        HelpName = "TEXT",
        // The parser takes the next option as the value of a bare --title, and users would see it.
        Validators =
        {
            result =>
                CheckedOption.Require(
                    result,
                    typed => typed is not ['-', '-', >= 'a' and <= 'z', ..],
                    "looks like an option. To remove the title, use --title ''."
                ),
        },
    };

    private static readonly Option<string?> Country = new("--country")
    {
        Description = "A two-letter code, an English name or a flag. '' restores the country in the server's configuration.",
        HelpName = "COUNTRY",
    };

    public static Command Build() =>
        Verbs
            .Create("edit", "Set a server's title and country, which users see in their apps.", NameArguments.Server, Title, Country)
            .Calls(() => LocationOperations.Update, Read, Describe)
            .WithExamples("nexaloak servers edit n4 --title Frankfurt --country de");

    private static UpdateServerRequest Read(ParseResult arguments) =>
        new(arguments.GetRequiredValue(NameArguments.Server), arguments.GetValue(Title), arguments.GetValue(Country));

    private static string Describe(ServerLocationResponse server)
    {
        string country = server.Country ?? "(none)";
        string name = CountryCodes.NameOf(server.Country ?? "");
        return $"Saved {server.Name}. Apps show the change when they next update the subscription.\n"
            + "Users who had selected this location under another name must then select it again.\n"
            + $"title    {server.Title ?? "(none)"}\n"
            + $"country  {country}{(name.Length > 0 ? $" ({name})" : "")}{(server.CountryFromConfig ? ", from its configuration" : "")}";
    }
}
