using System.ComponentModel;
using System.Text.Json.Serialization;

namespace NexaLoak.Orchestrator.Contracts;

/// <summary>A new plan, or the fields of a plan to change.</summary>
internal sealed record PlanRequest(
    string Name,
    [property: Description("The time that a sale or a renewal adds. Null or 0 for accounts that never expire.")] double? Days = null,
    [property: Description("Traffic limit per period. Null or 0 for unlimited.")] ulong? QuotaBytes = null,
    [property: Description("As for a user.")] uint? ResetDays = null,
    [property: Description("As for a user.")] uint? ResetDayOfMonth = null,
    [property: Description("As for a user.")] uint? MaxDevices = null,
    [property: Description("They replace the account's groups.")] IReadOnlyList<string>? Groups = null,
    [property: Description("Whether the time of a new or expired account counts from its first real use.")] bool? OnHold = null,
    [property: Description("Instead of days, text such as '30d', '1y' or 'never'.")] string? DurationText = null,
    [property: Description("Instead of quotaBytes, text such as '50GB' or 'unlimited'.")] string? QuotaText = null,
    [property: Description("Instead of resetDays or resetDayOfMonth, text such as '30d', 'monthly' or 'never'.")] string? ResetText = null
) : PatchRequest;

internal sealed record PlanResponse(
    string Name,
    [property: Description("Null for accounts that never expire.")] double? Days,
    ulong? QuotaBytes,
    uint? ResetDays,
    uint? ResetDayOfMonth,
    uint? MaxDevices,
    IReadOnlyList<string> Groups,
    [property: Description("Whether the time of a new or expired account counts from its first real use.")] bool OnHold
);

[JsonSourceGenerationOptions(GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(PageRequest))]
[JsonSerializable(typeof(NameRequest))]
[JsonSerializable(typeof(PlanRequest))]
[JsonSerializable(typeof(Page<PlanResponse>))]
[JsonSerializable(typeof(RemovedResponse))]
internal sealed partial class PlansJson : JsonSerializerContext;
