using System.Text.Json;
using System.Text.Json.Nodes;

namespace NexaLoak.Orchestrator.Xray.Config;

/// <summary>Which keys of a configuration hold secrets. The engines quote them when they are not to their liking.</summary>
internal static class PrivateValues
{
    private const int ShortestSecret = 6;
    private const string Hidden = "…";

    // Of REALITY, WireGuard, post-quantum signatures and Encrypted Client Hello.
    private static readonly HashSet<string> Keys = new(StringComparer.OrdinalIgnoreCase) { "privateKey", "secretKey", "mldsa65Seed", "echServerKeys" };

    private static readonly HashSet<string> Words =
        new(StringComparer.OrdinalIgnoreCase) { "key", "decryption", "password", "pass", "psk", "preSharedKey", "secret", "seed", "token", "auth" };

    /// <summary>Whether a field holds a private key.</summary>
    /// <param name="name">Its name.</param>
    /// <param name="path">The JSON path of its object.</param>
    public static bool IsKey(string name, string path) => Keys.Contains(name)
        || name.Equals("decryption", StringComparison.OrdinalIgnoreCase)
        || (name.Equals("key", StringComparison.OrdinalIgnoreCase) && path.Contains(".certificates[", StringComparison.OrdinalIgnoreCase));

    /// <summary>Whether a field holds a credential of an outbound, which no link needs.</summary>
    public static bool IsOutboundCredential(string name, string path) =>
        path.StartsWith("$.outbounds", StringComparison.OrdinalIgnoreCase)
        && (Words.Contains(name) || name.Equals("id", StringComparison.OrdinalIgnoreCase));

    /// <summary>A configuration for people: without what it holds in secret, and without comments.</summary>
    /// <exception cref="JsonException">It is not JSON.</exception>
    public static string Strip(string configuration) =>
        Strip(JsonElement.Parse(HashComments.Blank(configuration), OperatorDocument.Syntax), "$", isSecret: false)
            ?.ToJsonString(ReadableJson.Options) ?? "";

    /// <summary>Takes out of a message what a configuration holds in secret.</summary>
    public static string Hide(string message, string configuration)
    {
        try
        {
            return Find(JsonElement.Parse(configuration), "$", isSecret: false)
                .Where(value => value.Length >= ShortestSecret)
                .OrderByDescending(value => value.Length)
                .Aggregate(message, (text, value) => text.Replace(value, Hidden, StringComparison.Ordinal));
        }
        catch (JsonException)
        {
            return "its configuration file is corrupt.";
        }
    }

    private static bool IsSecret(string name, string path) => Keys.Contains(name) || Words.Contains(name) || IsOutboundCredential(name, path);

    private static JsonNode? Strip(JsonElement value, string path, bool isSecret)
    {
        switch (value.ValueKind)
        {
            case JsonValueKind.Object:
                var fields = new JsonObject();
                foreach (JsonProperty field in value.EnumerateObject())
                {
                    fields[field.Name] = Strip(field.Value, $"{path}.{field.Name}", IsSecret(field.Name, path));
                }

                return fields;
            case JsonValueKind.Array:
                return new JsonArray([.. value.EnumerateArray().Select(item => Strip(item, path, isSecret))]);
            case JsonValueKind.String when isSecret && value.GetString() is not ("" or "none"):
                return Hidden;
            default:
                return JsonValue.Create(value);
        }
    }

    private static IEnumerable<string> Find(JsonElement value, string path, bool isSecret) => value.ValueKind switch
    {
        JsonValueKind.Object =>
            value.EnumerateObject().SelectMany(field => Find(field.Value, $"{path}.{field.Name}", IsSecret(field.Name, path))),
        JsonValueKind.Array => value.EnumerateArray().SelectMany(item => Find(item, path, isSecret)),
        JsonValueKind.String when isSecret => value.GetString()!.Split('\n', StringSplitOptions.TrimEntries),
        _ => [],
    };
}
