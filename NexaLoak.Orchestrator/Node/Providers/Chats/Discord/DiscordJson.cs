using System.Text.Json;
using System.Text.Json.Serialization;

namespace NexaLoak.Orchestrator.Providers.Chats.Discord;

/// <summary>The parts of Discord's responses that the bot reads. IDs are numbers in strings.</summary>
[JsonSourceGenerationOptions(JsonSerializerDefaults.Web)]
[JsonSerializable(typeof(IReadOnlyList<DiscordMessage>))]
internal sealed partial class DiscordJson : JsonSerializerContext;

internal sealed record DiscordMessage(ulong Id, DiscordUser Author, string? Content);

internal sealed record DiscordUser(string Id, string Username);
