using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Features.Backups;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;

namespace NexaLoak.Orchestrator.Compatibility.ApiV1;

/// <summary>The v1 routes for backups.</summary>
internal static class BackupsV1
{
    public static V1Route[] Routes =>
        [
            // The response is a file, so no text is rendered.
            new V1Route<EmptyRequest, IResult>(BackupOperations.Download, "GET /snapshot", (_, _) => ""),
            new V1Route<ContentRequest, BackupScheduleResponse>(BackupOperations.SetSchedule, "POST /snapshot/schedule", (plan, _) =>
                Describe(plan)
            )
            {
                BodyField = "content",
            },
            new V1Route<ServerConfirmationRequest, ServerConfirmationResponse>(
                BackupOperations.ConfirmServers,
                "POST /confirm",
                (done, _) =>
                    $"{(done.All ? "All restored servers receive" : $"{done.Confirmed[0]} receives")} updates from the fleet again."
            )
            {
                Query = V1Query.Of(BackupOperations.ConfirmServers.RequestType, query =>
                    query.Name is "" ? query with { Name = null } : query
                ),
            },
        ];

    public static string Describe(BackupScheduleResponse plan) =>
        $"Each voter creates a backup every {Words.Duration(plan.EveryHours * TimeSpan.MillisecondsPerHour)} from now on, and "
        + $"keeps {plan.Keep}.{(plan.UploadHost is { } host ? $" The leader also uploads each one to {host}." : "")}"
        + (plan.TelegramChat is { } chat ? $" The Telegram bot sends one as often to the chat {chat}." : "");
}
