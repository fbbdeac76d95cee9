using System.CommandLine;
using NexaLoak.Orchestrator.Commands.Help;
using NexaLoak.Orchestrator.Compatibility.ApiV1;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Features.Countries;
using NexaLoak.Orchestrator.Fleet.Countries;

namespace NexaLoak.Orchestrator.Commands;

/// <summary><c>nexaloak dns countries</c>: a name in the domain for the servers of each country, and by what servers are ranked.</summary>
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
            OperationCalls.DryRun,
            LocalNode.Config,
            LocalNode.Json,
        };
        set.WithExamples("nexaloak dns countries set nl --min 2 --max 5", "nexaloak dns countries set ir --for-users");
        set.Calls(
            () => CountryOperations.Update,
            arguments => new V1CountryQuery(
                arguments.GetRequiredValue(Country), arguments.GetValue(Name), arguments.GetValue(Least), arguments.GetValue(Most),
                arguments.GetValue(Strategy), arguments.GetValue(ForUsers)));
        var remove = new Command("remove", "Remove a country's DNS name. Its servers stay.")
        {
            Country,
            OperationCalls.DryRun,
            Confirmation.Yes,
            LocalNode.Config,
            LocalNode.Json,
        };
        remove.WithExamples("nexaloak dns countries remove nl");
        remove.Calls(() => CountryOperations.Delete, arguments => new DeleteCountryRequest(arguments.GetRequiredValue(Country)));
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
        command.WithExamples("nexaloak dns countries");
        command.Calls(() => CountryOperations.List, _ => new PageRequest());
        return command.WithDefaultVerb("nexaloak dns countries list", "List the pools.");
    }
}
