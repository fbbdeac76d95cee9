using System.CommandLine;
using NexaLoak.Orchestrator.Api.Operator;
using NexaLoak.Orchestrator.Commands.Help;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Features.Users;
using NexaLoak.Orchestrator.Features.Users.Administration;
using NexaLoak.Orchestrator.Fleet.Users;

namespace NexaLoak.Orchestrator.Commands.Users;

/// <summary><c>nexaloak users list</c>: searches, filters and sorts users.</summary>
internal static class ListUsersCommand
{
    private static readonly Option<string> Sort = new Option<string>("--sort")
    {
        Description = "Sort by name, created, expires, usage, quota or last-seen.",
        HelpName = "KEY",
    }.AcceptOnlyFromAmong("name", "created", "expires", "usage", "quota", "last-seen");

    private static readonly Option<bool?> Descending = new("--descending", "--desc") { Description = "Reverse the order." };

    private static readonly Option<int?> Limit = new Option<int?>("--limit")
    {
        Description = $"Users per page. Default: all, or {UserPages.DefaultLimit} with --page.",
        HelpName = "N",
    }.InRange(1, UserPages.MaxLimit);

    private static readonly Option<int?> Page = new Option<int?>("--page")
    {
        Description = "The page to show, counted from 1.",
        HelpName = "N",
    }.InRange(1, UserCommands.MostUsers);

    private static Option[] Options => [.. FilterOptions.All, Sort, Descending, Limit, Page];

    public static Command Build()
    {
        var list = new Command("list", "List, search and sort users.");
        Array.ForEach([.. Options, LocalNode.Config, LocalNode.Json], list.Options.Add);
        list.SetAction((arguments, cancellation) => LocalNode.AskAsync(arguments, node => ListAsync(node, arguments, cancellation)));
        return list.WithExamples(
            "nexaloak users list",
            "nexaloak users list --expiring 7d --sort expires",
            "nexaloak users list --sort usage --descending --limit 20"
        );
    }

    // Scripts parse the lines, so only a terminal gets the counts.
    private static async Task<string> ListAsync(OperatorClient node, ParseResult arguments, CancellationToken cancellationToken)
    {
        string users = await node.GetAsync(Route(arguments), cancellationToken);
        if (Console.IsOutputRedirected || node.WantsJson || FilterOptions.Read(arguments) != new ListUsersRequest())
        {
            return users;
        }

        try
        {
            string[] counts = UserAttention.Describe(
                await node.CallAsync(UserOperations.Attention, new EmptyRequest(), cancellationToken),
                "--state expired",
                "--state quota-exceeded",
                $"--state active --expiring {UserAttention.ExpiringDays}d",
                "--low-on-data"
            );
            return counts.Length == 0 ? users : $"{users}\n\n{string.Join('\n', counts)}";
        }
        catch (OperatorException error) when (error.Error == ApiError.NotFound)
        {
            // A node of an earlier version has no counts.
            return users;
        }
    }

    private static string Route(ParseResult arguments)
    {
        ListUsersRequest filter = FilterOptions.Read(arguments);
        (int? limit, int? page) = (arguments.GetValue(Limit), arguments.GetValue(Page));

        // Scripts parse the lines of a plain 'users list'.
        bool showsSeen = !Console.IsOutputRedirected || Options.Any(option => arguments.GetResult(option) is { Implicit: false });
        return V1Url.Of(
            "users/",
            ("search", filter.Search),
            ("state", filter.State),
            ("group", filter.Group),
            ("online", filter.Online),
            ("expiringDays", filter.ExpiringDays),
            ("inactiveDays", filter.InactiveDays),
            ("lowOnData", filter.LowOnData),
            ("sort", arguments.GetValue(Sort)?.Replace("last-seen", "lastSeen", StringComparison.Ordinal)),
            ("descending", arguments.GetValue(Descending)),
            ("pageSize", limit),
            ("offset", (limit ?? page) is null ? null : ((page ?? 1) - 1) * (limit ?? UserPages.DefaultLimit)),
            ("seen", showsSeen ? true : null)
        );
    }
}
