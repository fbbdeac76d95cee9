using System.ComponentModel;
using System.Text.Json.Serialization;

namespace NexaLoak.Orchestrator.Contracts;

internal sealed record UserImportRequest(
    [property: Description("Apply what has changed in the panel since the last import. Local changes stay.")] bool Update = false,
    [property: Description("Like update, but the file also replaces local changes, and restores removed users.")] bool Overwrite = false,
    [property: Description("Import a user whose name belongs to someone else as NAME~2.")] bool Rename = false,
    [property: Description("The size of the database's -wal file, which then precedes the database in the body.")] long? WalBytes = null
);

internal sealed record UserImportResponse(
    [property: Description("Number of users in the file.")] int Total,
    int Imported,
    int Updated,
    [property: Description("Users who could not be imported.")] IReadOnlyList<string> Skipped,
    [property: Description("False if a user, a setting or a change of the panel was not imported.")] bool Complete,
    IReadOnlyList<string> Warnings,
    [property: Description("All users in a dry run. Otherwise those with a loss or a note.")] IReadOnlyList<ImportedUserResponse> Users
);

internal sealed record ImportedUserResponse(
    string Name,
    [property: OneOf("added", "updated", "unchanged", "removed", "skipped")] string Result,
    [property: Description("The settings that are taken from the file.")] IReadOnlyList<string> Kept,
    [property: Description("What is not imported, and why.")] IReadOnlyList<string> Lost,
    [property: Description("What works differently than in the panel.")] IReadOnlyList<string> Notes
)
{
    [Description("The values in the user's row. Null except in a dry run of a table.")]
    public ImportedValues? Read { get; init; }
}

/// <summary>How a row of a table was understood. The fields mean the same as a user's.</summary>
internal sealed record ImportedValues(
    bool Enabled,
    DateTimeOffset? ExpiresAt,
    double? HoldSeconds,
    ulong? QuotaBytes,
    ulong UsedBytes,
    uint? ResetDays,
    uint? ResetDayOfMonth,
    uint? MaxDevices,
    IReadOnlyList<string> Groups,
    string Note
)
{
    public string? Plan { get; init; }

    [Description("Data beyond the quota in the current period.")]
    public ulong ExtraBytes { get; init; }
}

[JsonSourceGenerationOptions(GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(EmptyRequest))]
[JsonSerializable(typeof(UserImportRequest))]
[JsonSerializable(typeof(UserImportResponse))]
internal sealed partial class UserTransferJson : JsonSerializerContext;
