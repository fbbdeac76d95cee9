using System.Text.Json;
using System.Text.Json.Serialization;

namespace NexaLoak.Orchestrator.Providers.Chats.Telegram;

/// <summary>The parts of the Bot API's responses that the bot reads.</summary>
[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower)]
[JsonSerializable(typeof(TelegramResponse))]
[JsonSerializable(typeof(IReadOnlyList<TelegramUpdate>))]
internal sealed partial class TelegramJson : JsonSerializerContext;

internal sealed record TelegramResponse(bool Ok, JsonElement Result, string? Description, TelegramParameters? Parameters);

internal sealed record TelegramParameters(int? RetryAfter, long? MigrateToChatId);

internal sealed record TelegramUpdate(long UpdateId, TelegramMessage? Message, TelegramCallback? CallbackQuery);

internal sealed record TelegramMessage(long Date, TelegramPeer Chat, TelegramPeer? From, string? Text, long? MigrateToChatId);

internal sealed record TelegramCallback(string Id, TelegramPeer From, TelegramMessage? Message, string? Data);

// A user or a chat.
internal sealed record TelegramPeer(long Id, string? Username);
