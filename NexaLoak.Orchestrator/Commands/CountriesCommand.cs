using System.CommandLine;
using NexaLoak.Orchestrator.Commands.Help;
using NexaLoak.Orchestrator.Fleet.Countries;

namespace NexaLoak.Orchestrator.Commands;

/// <summary><c>nexaloak countries</c>: a name in the domain for the servers of each country, and by what servers are ranked.</summary>
internal static class CountriesCommand
{
    private static readonly Argument<string> Country = new("COUNTRY")
    {
        Description = "A two-letter code such as de, or 'all' for the whole fleet.",
    };
    private static readonly Option<string?> Name = new("--name")
    {
        Description = "The DNS name that publishes the country's servers. The default is COUNTRY.DOMAIN.",
        HelpName = "NAME",
    };
    private static readonly Option<int?> Least = new("--min", "--least")
    {
        Description = "Minimum number of servers. The fleet provisions the missing ones.",
        HelpName = "N",
    };
    private static readonly Option<int?> Most = new("--max", "--most")
    {
        Description = "Maximum number of published and of provisioned servers; 0 for unlimited.",
        HelpName = "N",
    };
    private static readonly Option<string?> Strategy = new("--strategy")
    {
        Description = $"How to rank servers: {string.Join(", ", StrategyWords.All)}.",
        HelpName = "WORD",
    };
    private static readonly Option<bool?> ForUsers = new("--for-users")
    {
        Description = "Publish the servers that users in this country can reach, wherever the servers are.",
    };
    private static readonly Option<bool> DryRun = new("--dry-run") { Description = "Show what would happen, and change nothing." };

    public static Command Build()
    {
        Strategy.CompletionSources.Add([.. StrategyWords.All]);
        var set = new Command("set", "Add a DNS name for a country's servers, or change its settings.")
        {
            Country,
            Name,
            Least,
            Most,
            Strategy,
            ForUsers,
            DryRun,
            LocalNode.Config,
            LocalNode.Json,
        };
        set.WithExamples("nexaloak countries set nl --min 2 --max 5", "nexaloak countries set ir --for-users");
        set.SetPost(arguments =>
            PathOf(
                arguments, ("name", arguments.GetValue(Name)), ("least", arguments.GetValue(Least)), ("most", arguments.GetValue(Most)),
                ("strategy", arguments.GetValue(Strategy)), ("forUsers", arguments.GetValue(ForUsers))));
        var remove = new Command("remove", "Remove a country's DNS name. Its servers stay.")
        {
            Country,
            DryRun,
            LocalNode.Config,
            LocalNode.Json,
        };
        remove.WithExamples("nexaloak countries remove nl");
        remove.SetAction((arguments, cancellation) => LocalNode.AskAsync(arguments, node => node.DeleteAsync(PathOf(arguments), cancellation)));
        var command = new Command(
            "countries",
            "Show or set server pools by country. The list shows each pool's users, and which server gets the next one."
        )
        {
            LocalNode.Config,
            LocalNode.Json,
            set,
            remove,
        };
        command.WithExamples("nexaloak countries");
        command.SetQuery("countries");
        return command;
    }

    private static string PathOf(ParseResult arguments, params (string Name, object? Value)[] parameters) => V1Url.Of(
        $"countries/{Uri.EscapeDataString(arguments.GetRequiredValue(Country))}", [("dryRun", arguments.GetValue(DryRun)), .. parameters]);
}
