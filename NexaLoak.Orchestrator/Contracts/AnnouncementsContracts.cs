using System.ComponentModel;
using System.Text.Json.Serialization;

namespace NexaLoak.Orchestrator.Contracts;

internal sealed record ListAnnouncementsRequest(
    [property: Description("Only announcements with a higher number.")] ulong? After = null,
    int? Limit = null,
    string? Cursor = null
) : PageRequest(Limit, Cursor);

internal sealed record CreateAnnouncementRequest(
    [property: Description("Line breaks become spaces.")] string Text,
    [property: Limit("expir", "until", "days", "minutes", "duration", "ttl"), Description("1 to 8784. The default is 24.")]
        int? Hours = null
);

internal sealed record WithdrawAnnouncementRequest(ulong Number);

internal sealed record AnnouncementResponse(
    [property: Description("Null only for a request that is repeated during an upgrade.")] ulong? Number,
    string Text,
    DateTimeOffset CreatedAt,
    DateTimeOffset ExpiresAt
);

[JsonSourceGenerationOptions(GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(ListAnnouncementsRequest))]
[JsonSerializable(typeof(CreateAnnouncementRequest))]
[JsonSerializable(typeof(WithdrawAnnouncementRequest))]
[JsonSerializable(typeof(Page<AnnouncementResponse>))]
internal sealed partial class AnnouncementsJson : JsonSerializerContext;
