using System.ComponentModel;
using System.Text.Json.Serialization;

namespace NexaLoak.Orchestrator.Contracts;

internal sealed record BackupScheduleResponse(
    int EveryHours,
    [property: Description("Number of backups that each voter keeps.")] int Keep,
    [property: Description("The host to which the leader uploads each backup.")] string? UploadHost,
    [property: Description("The Telegram chat to which the bot sends each backup.")] string? TelegramChat = null
);

internal sealed record UpdateBackupScheduleRequest(
    int? EveryHours = null,
    int? Keep = null,
    [property: Sensitive, Description("The upload URL. A new one is tested first. Null or empty stops the uploads.")] string? Upload = null,
    [property: Description("The public key for which backups are encrypted.")] string? Key = null,
    [property: Description("The ID of a Telegram chat for the alerts' bot. Null or empty stops the sending.")] string? TelegramChat = null
) : PatchRequest;

internal sealed record BackupCopyResponse(
    [property: Description("Changes whenever an operator or a bot changes the fleet.")] long Revision,
    [property: Description("The only server that has the fleet's state. Null if several have it.")] string? OnlyServer,
    [property: Description("The time of the oldest change that no backup off the servers has.")] DateTimeOffset? UnsavedSince,
    [property: Description("When the newest backup was stored off the servers.")] DateTimeOffset? CopiedAt,
    [property: Description("Where it was stored."), OneOf("operator", "upload", "telegram")] string? Destination
);

internal sealed record BackupCopyRequest([property: Description("The revision that was read before the download.")] long Revision);

internal sealed record BackupKeyResponse([property: Description("The file backup.key, shown once. Null in a dry run.")] string? Key);

internal sealed record ServerConfirmationRequest([property: Description("Null for all restored servers.")] string? Name = null);

internal sealed record ServerConfirmationResponse(
    [property: Description("Whether the request was for all restored servers.")] bool All,
    IReadOnlyList<string> Confirmed
);

[JsonSourceGenerationOptions(GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(EmptyRequest))]
[JsonSerializable(typeof(ContentRequest))]
[JsonSerializable(typeof(UpdateBackupScheduleRequest))]
[JsonSerializable(typeof(ServerConfirmationRequest))]
[JsonSerializable(typeof(BackupScheduleResponse))]
[JsonSerializable(typeof(BackupCopyRequest))]
[JsonSerializable(typeof(BackupCopyResponse))]
[JsonSerializable(typeof(BackupKeyResponse))]
[JsonSerializable(typeof(ServerConfirmationResponse))]
internal sealed partial class BackupsJson : JsonSerializerContext;
