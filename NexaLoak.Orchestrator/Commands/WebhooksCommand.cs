using System.CommandLine;
using NexaLoak.Orchestrator.Commands.Help;

namespace NexaLoak.Orchestrator.Commands;

/// <summary><c>nexaloak webhooks</c>: configures the receivers of user events.</summary>
internal static class WebhooksCommand
{
    private static readonly Argument<string> Name = new("NAME") { Description = "A name for the receiver, such as shop." };
    private static readonly Argument<string> Url = new("URL") { Description = "The URL that receives the events." };
    private static readonly Option<string[]> Usage = ListOf("--usage", "Remind at these percentages of the quota. The default is 80.");
    private static readonly Option<string[]> DaysLeft = ListOf("--days-left", "Remind when this many days are left. The default is 3.");
    private static readonly Option<string[]> Events = ListOf("--events", "Send only these events, such as user_expired,user_limited.");
    private static readonly Option<string?> Secret = new("--secret-file")
    {
        Description = "File with the value of the header X-Webhook-Secret. The default is standard input.",
        HelpName = "FILE",
    };

    public static Command Build()
    {
        var set = new Command("set", "Add a webhook, or replace its settings.")
        {
            Name,
            Url,
            Secret,
            Usage,
            DaysLeft,
            Events,
            LocalNode.Config,
            LocalNode.Json,
        };
        set.WithExamples("nexaloak webhooks set shop https://shop.example.com/hook --secret-file secret");
        set.SetAction(SetAsync);
        var list = new Command("list", "List the webhooks with their queues and errors.") { LocalNode.Config, LocalNode.Json };
        list.WithExamples("nexaloak webhooks list");
        list.SetQuery("webhooks");
        var remove = new Command("remove", "Remove a webhook and its queue.") { Name, LocalNode.Config, LocalNode.Json };
        remove.WithExamples("nexaloak webhooks remove shop");
        remove.SetAction(
            (arguments, cancellation) => LocalNode.AskAsync(arguments, node => node.DeleteAsync(Path(arguments), cancellation))
        );
        return new Command("webhooks", "Send user events to a shop bot.") { set, list, remove }.WithExamples("nexaloak webhooks list");
    }

    private static Option<string[]> ListOf(string name, string description) => new(name) { Description = description, HelpName = "LIST" };

    private static string Path(ParseResult arguments) => $"webhooks/{Uri.EscapeDataString(arguments.GetRequiredValue(Name).Trim())}";

    private static async Task<int> SetAsync(ParseResult arguments, CancellationToken cancellationToken)
    {
        string secret = await TextInput.ReadAsync(arguments.GetValue(Secret), "the secret", cancellationToken);
        string path =
            $"{Path(arguments)}?url={Uri.EscapeDataString(arguments.GetRequiredValue(Url))}"
            + Query("usagePercents", Usage, "%")
            + Query("daysLeft", DaysLeft, "d")
            + Query("events", Events, "");
        return await LocalNode.AskAsync(arguments, node => node.PostAsync(path, secret, cancellationToken));

        string Query(string field, Option<string[]> option, string unit) =>
            string.Concat(
                from list in arguments.GetValue(option) ?? []
                from value in list.Split([',', ' '], StringSplitOptions.RemoveEmptyEntries)
                select $"&{field}={Uri.EscapeDataString(value.TrimEnd(unit.ToCharArray()))}"
            );
    }
}
