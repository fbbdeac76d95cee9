using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Webhooks;

/// <summary>This feature's rows of the <see cref="CommandTable"/>.</summary>
internal static class WebhookCommandTable
{
    /// <summary>One row for each kind of command.</summary>
    public static CommandDefinition[] Rows =>
        [
            CommandDefinition.FromVoter(Command.KindOneofCase.SetWebhook, (fleet, command, origin) =>
                WebhookCommands.Set(fleet, command.SetWebhook, command.Author, origin)
            ),
            CommandDefinition.FromLeader(Command.KindOneofCase.QueueDueEvents, (fleet, _, origin) =>
                WebhookCommands.QueueDue(fleet, origin)
            ),
            CommandDefinition.FromLeader(Command.KindOneofCase.ReportDelivery, (fleet, command, origin) =>
                WebhookCommands.Report(fleet, command.ReportDelivery, origin)
            ),
            CommandDefinition.FromLeader(Command.KindOneofCase.ReportAttempts, (fleet, command, origin) =>
                WebhookCommands.Report(fleet, command.ReportAttempts, origin)
            ),
        ];
}
