using System.CommandLine;
using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Commands.Help;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Features.Alerts;
using NexaLoak.Orchestrator.Features.Monitoring;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;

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
        Description = "Only this server's alerts.",
        Arity = ArgumentArity.ZeroOrOne,
    };
    private static readonly Option<int> Hours = new("--hours")
    {
        Description = "Duration in hours.",
        HelpName = "N",
        DefaultValueFactory = _ => 2,
    };

    private static readonly Argument<string> AdviceId = new("ID") { Description = "The name of the advice in 'nexaloak status'." };

    private static readonly Option<bool> Undo = new("--undo") { Description = "Show the advice again." };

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
        mute.WithExamples("nexaloak alerts mute n4 --hours 8");
        mute.Calls(
            () => AlertOperations.Mute,
            arguments => new AlertMuteRequest(arguments.GetValue(Hours) * MinutesPerHour, arguments.GetValue(Server)));
        Command unmute = Verbs.Create("unmute", "Send alerts again.", Server)
            .Calls(() => AlertOperations.Mute, arguments => new AlertMuteRequest(Minutes: 0, arguments.GetValue(Server)))
            .WithExamples("nexaloak alerts unmute n4");
        Command dismiss = Verbs.Create("dismiss", "Hide advice that you have decided against.", AdviceId, Undo)
            .Calls(
                () => AdviceOperations.Dismiss,
                arguments => new DismissAdviceRequest(arguments.GetRequiredValue(AdviceId), !arguments.GetValue(Undo)),
                advice => $"The advice '{advice.Id}' is {(advice.Dismissed ? "dismissed" : "shown again")}.")
            .WithExamples("nexaloak alerts dismiss observer");

        Command history = Verbs.Create("history", "List past incidents, such as crashes and bans.")
            .Calls(() => StatusOperations.ListIncidents, _ => new PageRequest(FleetLimits.Incidents), page => Describe(page.Items))
            .WithExamples("nexaloak alerts history");
        var command = new Command("alerts", "Show open alerts; configure, test or mute them.")
        {
            history,
            set,
            test,
            mute,
            unmute,
            dismiss,
            LocalNode.Config,
            LocalNode.Json,
        };
        command.WithExamples("nexaloak alerts");
        command.SetQuery("alerts/");
        return command.WithDefaultVerb("nexaloak alerts list", "List the open alerts.");
    }

    private static string Describe(IEnumerable<IncidentResponse> incidents) => TextTable.Of(
    [
        ["time", "server", "incident", "note"],
        .. from one in incidents.OrderBy(one => one.Number)
           select (string[])[Words.Moment(one.OccurredAt.ToUnixTimeMilliseconds()), one.Server, one.Kind, $"{one.Note}"],
    ]);
}
