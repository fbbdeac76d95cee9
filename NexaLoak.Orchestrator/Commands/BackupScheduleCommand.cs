using System.CommandLine;
using System.CommandLine.Parsing;
using System.Text.Json;
using NexaLoak.Orchestrator.Api.Operator;
using NexaLoak.Orchestrator.Commands.Help;
using NexaLoak.Orchestrator.Compatibility.ApiV1;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Features.Backups;

namespace NexaLoak.Orchestrator.Commands;

/// <summary><c>nexaloak backup schedule</c>.</summary>
internal static class BackupScheduleCommand
{
    private static readonly Option<string?> PublicKey = new("--public-key", "--key")
    {
        Description = "The public key that 'nexaloak backup key' printed.",
        HelpName = "KEY",
    };
    private static readonly Option<int?> EveryHours = new("--every-hours")
    {
        Description = "Hours between backups: 24 at first.",
        HelpName = "N",
    };
    private static readonly Option<int?> Keep = new("--keep")
    {
        Description = "Number of backups that each voter keeps: 14 at first.",
        HelpName = "N",
    };
    private static readonly Option<string?> Upload = new("--upload")
    {
        Description =
            "URL to which the leader uploads each backup by HTTP PUT, such as a WebDAV directory; none to stop. "
            + "If a test upload fails, the command asks in a terminal, and otherwise warns.",
        HelpName = "URL",
    };
    private static readonly Option<string?> Telegram = new("--telegram")
    {
        Description = "The ID of a chat to which the alerts' Telegram bot sends the backups, the first one at once; none to stop.",
        HelpName = "CHAT",
    };

    public static Command Build()
    {
        const string Description = "Show or change the schedule of the voters' backups. An omitted option keeps its value.";
        Command command = Verbs.Create("schedule", Description, PublicKey, EveryHours, Keep, Upload, Telegram);
        command.SetAction((arguments, cancellation) => LocalNode.AskAsync(arguments, node => RunAsync(node, arguments, cancellation)));
        return command.WithExamples("nexaloak backup schedule --every-hours 6", "nexaloak backup schedule --public-key PUBLIC_KEY");
    }

    private static async Task<string> RunAsync(OperatorClient node, ParseResult arguments, CancellationToken cancellationToken)
    {
        string? upload = arguments.GetValue(Upload) is "none" ? "" : arguments.GetValue(Upload);
        var change = new UpdateBackupScheduleRequest(
            arguments.GetValue(EveryHours),
            arguments.GetValue(Keep),
            upload,
            arguments.GetValue(PublicKey),
            arguments.GetValue(Telegram) is "none" ? "" : arguments.GetValue(Telegram)
        );

        // The released spelling replaces the whole schedule, and scripts use that to stop uploads.
        if (arguments.CommandResult.Parent is CommandResult { Command.Hidden: true })
        {
            return await node.RenderAsync(BackupOperations.SetSchedule, BackupOperations.ToDocument(change), cancellationToken);
        }

        BackupScheduleResponse schedule = change is (null, null, null, null, null)
            ? await node.CallAsync(BackupOperations.GetSchedule, new(), cancellationToken)
            : await node.CallAsync(BackupOperations.UpdateSchedule, change, cancellationToken);
        return node.WantsJson
            ? JsonSerializer.Serialize(schedule, BackupOperations.GetSchedule.ResponseType!)
            : BackupsV1.Describe(schedule);
    }
}
