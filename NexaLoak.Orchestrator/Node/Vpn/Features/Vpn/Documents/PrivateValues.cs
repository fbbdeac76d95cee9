using System.Text.Json;
using System.Text.Json.Nodes;

namespace NexaLoak.Orchestrator.Features.Vpn.Documents;

/// <summary>Which keys of a configuration hold secrets. The engines quote them when they are not to their liking.</summary>
internal static class PrivateValues
{
    private const int ShortestSecret = 6;
    private const string Hidden = "…";

    // Of REALITY, WireGuard, post-quantum signatures and Encrypted Client Hello.
    private static readonly HashSet<string> Keys = new(StringComparer.OrdinalIgnoreCase) { "privateKey", "secretKey", "mldsa65Seed", "echServerKeys" };

    private static readonly HashSet<string> Words =
        new(StringComparer.OrdinalIgnoreCase) { "key", "decryption", "password", "pass", "psk", "preSharedKey", "secret", "seed", "token", "auth" };

    /// <summary>True for a key that always holds a private one.</summary>
    public static bool IsPrivateKey(string name) => Keys.Contains(name);

    /// <summary>A configuration for people: without what it holds in secret, and without comments.</summary>
    /// <exception cref="JsonException">It is not JSON.</exception>
    public static string Strip(string configuration) =>
        Strip(JsonElement.Parse(HashComments.Blank(configuration), OperatorDocument.Syntax), isSecret: false)?.ToJsonString(ReadableJson.Options) ?? "";

    /// <summary>Takes out of a message what a configuration holds in secret.</summary>
    public static string Hide(string message, string configuration)
    {
        try
        {
            return Find(JsonElement.Parse(configuration), isSecret: false)
                .Where(value => value.Length >= ShortestSecret)
                .OrderByDescending(value => value.Length)
                .Aggregate(message, (text, value) => text.Replace(value, Hidden, StringComparison.Ordinal));
        }
        catch (JsonException)
        {
            return "its configuration file is corrupt.";
        }
    }

    private static bool IsSecret(string name) => Keys.Contains(name) || Words.Contains(name);

    private static JsonNode? Strip(JsonElement value, bool isSecret)
    {
        switch (value.ValueKind)
        {
            case JsonValueKind.Object:
                var fields = new JsonObject();
                foreach (JsonProperty field in value.EnumerateObject())
                {
                    fields[field.Name] = Strip(field.Value, IsSecret(field.Name));
                }

                return fields;
            case JsonValueKind.Array:
                return new JsonArray([.. value.EnumerateArray().Select(item => Strip(item, isSecret))]);
            case JsonValueKind.String when isSecret && value.GetString() is not ("" or "none"):
                return Hidden;
            default:
                return JsonValue.Create(value);
        }
    }

    private static IEnumerable<string> Find(JsonElement value, bool isSecret) => value.ValueKind switch
    {
        JsonValueKind.Object => value.EnumerateObject().SelectMany(field => Find(field.Value, IsSecret(field.Name))),
        JsonValueKind.Array => value.EnumerateArray().SelectMany(item => Find(item, isSecret)),
        JsonValueKind.String when isSecret => value.GetString()!.Split('\n', StringSplitOptions.TrimEntries),
        _ => [],
    };
}
