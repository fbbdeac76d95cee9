using System.ComponentModel;
using System.Text.Json.Serialization;

namespace NexaLoak.Orchestrator.Contracts;

internal sealed record BackupScheduleResponse(
    int EveryHours,
    [property: Description("Number of backups that each voter keeps.")] int Keep,
    [property: Description("The host to which the leader uploads each backup.")] string? UploadHost
);

internal sealed record BackupKeyResponse([property: Description("The file backup.key, shown once. Null in a dry run.")] string? Key);

internal sealed record ServerConfirmationRequest([property: Description("Null for all restored servers.")] string? Name = null);

internal sealed record ServerConfirmationResponse(
    [property: Description("Whether the request was for all restored servers.")] bool All,
    IReadOnlyList<string> Confirmed
);

[JsonSourceGenerationOptions(GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(EmptyRequest))]
[JsonSerializable(typeof(ContentRequest))]
[JsonSerializable(typeof(ServerConfirmationRequest))]
[JsonSerializable(typeof(BackupScheduleResponse))]
[JsonSerializable(typeof(BackupKeyResponse))]
[JsonSerializable(typeof(ServerConfirmationResponse))]
internal sealed partial class BackupsJson : JsonSerializerContext;
