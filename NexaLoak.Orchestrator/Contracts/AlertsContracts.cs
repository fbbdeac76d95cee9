using System.ComponentModel;
using System.Text.Json.Serialization;

namespace NexaLoak.Orchestrator.Contracts;

internal sealed record AlertResponse(string Key, string Text, DateTimeOffset NotifiedAt);

internal sealed record AlertConfigResponse(
    [property: Description("The host of each webhook, then the kind of each chat.")] IReadOnlyList<string> Channels,
    [property: Description("How long a problem must last before it is reported.")] double DelaySeconds,
    [property: Description("The accounts whose commands the Telegram bot accepts.")] IReadOnlyList<ChatAccount> TelegramAccounts,
    [property: Description("When, in UTC, the counts of users who need attention are sent. Null for never.")] string? DailySummary
);

internal sealed record ChatAccount(string Id, [property: OneOf("read", "operate", "users", "admin")] IReadOnlyList<string> Scopes);

internal sealed record TelegramRequest(
    [property: Sensitive, Description("The bot's token from @BotFather. The default is the current one.")] string? Token = null,
    [property: Description("The number of the account that gets the alerts, and may send commands.")] string? AccountId = null,
    [property: OneOf("read", "operate", "users", "admin"), Description("What it may do. The default is read, and [] removes it.")]
        IReadOnlyList<string>? Scopes = null,
    [property: Description("A time in UTC, such as 09:00. An empty text turns the summary off.")] string? DailySummary = null
);

internal sealed record AlertMuteRequest(
    [property: Description("Up to 43200 (30 days). 0 ends the mute.")] int Minutes,
    [property: Description("The default is all alerts.")] string? Server = null
);

internal sealed record AlertMuteResponse(
    [property: Description("Null for all alerts.")] string? Server,
    [property: Description("Null if the mute has been ended.")] DateTimeOffset? ExpiresAt,
    int RemainingMinutes
);

[JsonSourceGenerationOptions(GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(EmptyRequest))]
[JsonSerializable(typeof(PageRequest))]
[JsonSerializable(typeof(ContentRequest))]
[JsonSerializable(typeof(Page<AlertResponse>))]
[JsonSerializable(typeof(AlertConfigResponse))]
[JsonSerializable(typeof(TelegramRequest))]
[JsonSerializable(typeof(AlertMuteRequest))]
[JsonSerializable(typeof(Page<AlertMuteResponse>))]
internal sealed partial class AlertsJson : JsonSerializerContext;
