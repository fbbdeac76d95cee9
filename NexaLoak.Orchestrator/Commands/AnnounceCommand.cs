using System.CommandLine;
using NexaLoak.Orchestrator.Commands.Help;

namespace NexaLoak.Orchestrator.Commands;

/// <summary><c>nexaloak announce</c>: tells everybody something.</summary>
internal static class AnnounceCommand
{
    private static readonly Argument<string[]> Text = new("TEXT")
    {
        Description = "One line of text. Without it, list the current announcements.",
        Arity = ArgumentArity.ZeroOrMore,
    };
    private static readonly Option<int> Hours = new("--hours")
    {
        Description = "Hours until the announcement expires.",
        HelpName = "N",
        DefaultValueFactory = _ => 24,
    };
    private static readonly Option<ulong?> Withdraw = new("--withdraw")
    {
        Description = "Withdraw the announcement with this number.",
        HelpName = "N",
    };

    public static Command Build()
    {
        var command = new Command("announce", "Send an announcement to dashboards, chats and users' apps.")
        {
            Text,
            Hours,
            Withdraw,
            LocalNode.Config,
            LocalNode.Json,
        };
        command.WithExamples("nexaloak announce 'Maintenance tonight at 02:00 UTC.' --hours 12", "nexaloak announce --withdraw 3");
        command.Validators.Add(result =>
        {
            if (result.GetResult(Withdraw) is not null && result.GetResult(Text) is { Tokens.Count: > 0 })
            {
                result.AddError("Give either a text or --withdraw.");
            }
        });
        command.SetAction((arguments, cancellation) => LocalNode.AskAsync(arguments, node => string.Join(' ', arguments.GetValue(Text) ?? []) is { Length: > 0 } text
            ? node.PostAsync(V1Url.Of("announcements", ("hours", arguments.GetValue(Hours)), ("text", text)), "", cancellation)
            : arguments.GetValue(Withdraw) is { } number ? node.PostAsync($"announcements/withdraw?number={number}", "", cancellation)
            : node.GetAsync("announcements", cancellation)));
        return command;
    }
}
