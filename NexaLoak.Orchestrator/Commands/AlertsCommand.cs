using System.CommandLine;
using System.Globalization;
using NexaLoak.Orchestrator.Commands.Help;

namespace NexaLoak.Orchestrator.Commands;

/// <summary><c>nexaloak alerts</c>: what the fleet tells without being asked, and who may talk to it.</summary>
internal static class AlertsCommand
{
    private const int MinutesPerHour = 60;

    private static readonly Argument<string> Document = new("FILE")
    {
        Description = "The alert config, with webhooks, chats and bot users; - for standard input.",
    };
    private static readonly Argument<string?> Server = new("SERVER")
    {
        Description = "Mute only this server's alerts.",
        Arity = ArgumentArity.ZeroOrOne,
    };
    private static readonly Option<int> Hours = new("--hours")
    {
        Description = "Duration in hours; 0 unmutes.",
        HelpName = "N",
        DefaultValueFactory = _ => 2,
    };

    public static Command Build()
    {
        var set = new Command("set", "Set the alert channels, and who may use the chat bots.")
        {
            Document,
            LocalNode.Config,
            LocalNode.Json,
        };
        set.WithExamples("nexaloak alerts set alerts.json");
        set.SetAction(async (arguments, cancellation) =>
        {
            string text = await TextInput.ReadAsync(arguments.GetValue(Document), "the alert config", cancellation);
            return await LocalNode.AskAsync(arguments, node => node.PostAsync("alerts/", text, cancellation));
        });
        var test = new Command("test", "Send a test message to every channel.") { LocalNode.Config, LocalNode.Json };
        test.WithExamples("nexaloak alerts test");
        test.SetPost(_ => "alerts/test");
        var mute = new Command("mute", "Mute alerts for a number of hours.") { Server, Hours, LocalNode.Config, LocalNode.Json };
        mute.WithExamples("nexaloak alerts mute n4 --hours 8", "nexaloak alerts mute n4 --hours 0");
        mute.SetPost(arguments =>
            string.Create(CultureInfo.InvariantCulture, $"alerts/mute?server={Uri.EscapeDataString(arguments.GetValue(Server) ?? "")}&minutes={arguments.GetValue(Hours) * MinutesPerHour}"));
        var command = new Command("alerts", "Show open alerts; configure, test or mute them.")
        {
            set,
            test,
            mute,
            LocalNode.Config,
            LocalNode.Json,
        };
        command.WithExamples("nexaloak alerts");
        command.SetQuery("alerts/");
        return command;
    }
}
