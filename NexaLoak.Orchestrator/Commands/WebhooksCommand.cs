using System.CommandLine;
using System.Globalization;
using NexaLoak.Orchestrator.Commands.Help;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Features.Webhooks;
using NexaLoak.Orchestrator.Fleet.Users.Input;

namespace NexaLoak.Orchestrator.Commands;

/// <summary><c>nexaloak admin webhooks</c>: configures the receivers of user events.</summary>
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
        set.WithExamples("nexaloak admin webhooks set shop https://shop.example.com/hook --secret-file secret");
        set.SetAction(SetAsync);
        var list = new Command("list", "List the webhooks with their queues and errors.") { LocalNode.Config, LocalNode.Json };
        list.WithExamples("nexaloak admin webhooks list");
        list.Calls(() => WebhookOperations.List, _ => new PageRequest());
        var remove = new Command("remove", "Remove a webhook and its queue.") { Name, LocalNode.Config, LocalNode.Json };
        remove.WithExamples("nexaloak admin webhooks remove shop");
        remove.Calls(() => WebhookOperations.Delete, arguments => new NameRequest(arguments.GetRequiredValue(Name).Trim()));
        return new Command("webhooks", "Send user events to a shop bot.") { set, list, remove }.WithExamples(
            "nexaloak admin webhooks list"
        );
    }

    private static Option<string[]> ListOf(string name, string description) => new(name) { Description = description, HelpName = "LIST" };

    private static async Task<int> SetAsync(ParseResult arguments, CancellationToken cancellationToken)
    {
        string secret = await TextInput.ReadAsync(arguments.GetValue(Secret), "the secret", cancellationToken);
        (string name, string url) = (arguments.GetRequiredValue(Name).Trim(), arguments.GetRequiredValue(Url));
        var request = new WebhookRequest(name, url, secret, Numbers(Usage, '%'), Numbers(DaysLeft, 'd'), Items(Events));
        return await OperationCalls.PrintAsync(WebhookOperations.Set, request, arguments, cancellationToken);

        string[] Items(Option<string[]> option) =>
            string.Join(',', arguments.GetValue(option) ?? []).Split([',', ' '], StringSplitOptions.RemoveEmptyEntries);

        uint[] Numbers(Option<string[]> option, char unit) =>
            Array.ConvertAll(Items(option), item =>
                uint.TryParse(TypedText.Normalize(item).TrimEnd(unit), CultureInfo.InvariantCulture, out uint number)
                    ? number
                    : throw OperatorException.Invalid($"{option.Name} needs whole numbers, and got '{item}'.")
            );
    }
}
