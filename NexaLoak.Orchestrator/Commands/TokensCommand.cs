using System.CommandLine;
using NexaLoak.Orchestrator.Commands.Help;
using NexaLoak.Orchestrator.Compatibility.ApiV1;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Features.Access;

namespace NexaLoak.Orchestrator.Commands;

/// <summary><c>nexaloak admin tokens</c> and <c>nexaloak admin audit</c>: who may use the API, and who changed what.</summary>
internal static class TokensCommand
{
    private static readonly Argument<string> Name = new("NAME")
    {
        Description = "The token's name: lower-case letters, digits and hyphens.",
    };

    private static readonly Option<string> Scope = new("--scope")
    {
        Description = "Scopes, separated by commas: read (status), operate (servers), users, or admin (everything).",
        HelpName = "SCOPES",
        DefaultValueFactory = _ => "read",
    };

    private static readonly Option<int?> Days = new("--days")
    {
        Description = "Lifetime in days. By default the token does not expire.",
        HelpName = "N",
    };
    private static readonly Option<uint?> PerSecond = new("--per-second")
    {
        Description = "Rate limit in requests per second. The default is 50.",
        HelpName = "N",
    };

    public static Command Build()
    {
        Scope.CompletionSources.Add("read", "operate", "users", "admin");
        var add = new Command("add", "Create or replace an API token, and print it once.")
        {
            Name,
            Scope,
            Days,
            PerSecond,
            LocalNode.Config,
            LocalNode.Json,
        };
        add.WithExamples("nexaloak admin tokens add billing --scope users --days 90");
        add.Calls(
            () => AccessOperations.CreateToken,
            arguments => new V1TokenQuery(
                arguments.GetRequiredValue(Name), arguments.GetValue(Scope), arguments.GetValue(Days), arguments.GetValue(PerSecond)));
        var list = new Command("list", "List the API tokens and their scopes.") { LocalNode.Config, LocalNode.Json };
        list.WithExamples("nexaloak admin tokens list");
        list.Calls(() => AccessOperations.ListTokens, _ => new PageRequest());
        var remove = new Command("remove", "Revoke an API token.") { Name, LocalNode.Config, LocalNode.Json };
        remove.WithExamples("nexaloak admin tokens remove billing");
        remove.Calls(() => AccessOperations.DeleteToken, arguments => new NameRequest(arguments.GetRequiredValue(Name)));
        return new Command("tokens", "Create, list or revoke API tokens.") { add, list, remove }.WithExamples(
            "nexaloak admin tokens add billing --scope users",
            "nexaloak admin tokens list"
        );
    }

    public static Command BuildAudit()
    {
        var command = new Command("audit", "Show the audit log: who changed what, and when.") { LocalNode.Config, LocalNode.Json };
        command.WithExamples("nexaloak admin audit");
        command.Calls(() => AccessOperations.ListAuditEntries, _ => new ListAuditEntriesRequest());
        return command;
    }
}
