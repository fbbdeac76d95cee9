using System.CommandLine;
using System.Globalization;
using NexaLoak.Orchestrator.Fleet.Countries;

namespace NexaLoak.Orchestrator.Commands;

/// <summary><c>nexaloak countries</c>: a name in the domain for the servers of each country, and by what servers are ranked.</summary>
internal static class CountriesCommand
{
    private static readonly Argument<string> Country = new("COUNTRY") { Description = "Two letters, such as de; 'all' for the fleet as a whole." };
    private static readonly Option<string?> Name = new("--name") { Description = "The domain name that shows its servers; COUNTRY and the service's domain by default.", HelpName = "NAME" };
    private static readonly Option<int?> Least = new("--least") { Description = "How many servers there are to be. The fleet rents what is missing.", HelpName = "N" };
    private static readonly Option<int?> Most = new("--most") { Description = "How many servers the name shows, and the fleet rents there, at most; 0 for no limit.", HelpName = "N" };
    private static readonly Option<string?> Strategy = new("--strategy") { Description = $"By what servers are ranked: {string.Join(", ", StrategyWords.All)}.", HelpName = "WORD" };
    private static readonly Option<bool?> ForUsers = new("--for-users") { Description = "The name is for users who are in that country, and shows the servers that they reach, wherever those stand." };
    private static readonly Option<bool> DryRun = new("--dry-run") { Description = "Only say what would happen." };

    public static Command Build()
    {
        var set = new Command("set", "Give a country's servers a name of their own in the domain, or change how they are dealt with.") { Country, Name, Least, Most, Strategy, ForUsers, DryRun, LocalNode.Config, LocalNode.Json };
        set.SetAction((arguments, cancellation) => LocalNode.AskAsync(arguments, node => node.PostAsync(
            $"{PathOf(arguments)}{Query("name", arguments.GetValue(Name))}{Query("least", Text(arguments.GetValue(Least)))}{Query("most", Text(arguments.GetValue(Most)))}{Query("strategy", arguments.GetValue(Strategy))}{Query("forUsers", arguments.GetValue(ForUsers) switch { true => "true", false => "false", null => null })}", "", cancellation)));
        var remove = new Command("remove", "Give a country's name up. Its servers stay.") { Country, DryRun, LocalNode.Config, LocalNode.Json };
        remove.SetAction((arguments, cancellation) => LocalNode.AskAsync(arguments, node => node.DeleteAsync(PathOf(arguments), cancellation)));
        var command = new Command("countries", "Say in which countries the servers stand, how many users each has, and who gets the next one.") { LocalNode.Config, LocalNode.Json, set, remove };
        command.SetAction((arguments, cancellation) => LocalNode.AskAsync(arguments, node => node.GetAsync("countries", cancellation)));
        return command;
    }

    private static string PathOf(ParseResult arguments) =>
        $"countries/{Uri.EscapeDataString(arguments.GetRequiredValue(Country))}?dryRun={(arguments.GetValue(DryRun) ? "true" : "false")}";

    private static string? Text(int? number) => number?.ToString(CultureInfo.InvariantCulture);

    private static string Query(string key, string? value) => value is null ? "" : $"&{key}={Uri.EscapeDataString(value)}";
}
