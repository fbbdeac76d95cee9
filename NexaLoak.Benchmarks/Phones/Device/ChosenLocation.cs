using System.Text.Encodings.Web;
using System.Text.Json.Nodes;

namespace NexaLoak.Benchmarks.Phones.Device;

/// <summary>Stands in for a user who selects a location in the app.</summary>
internal static class ChosenLocation
{
    /// <summary>The subscription with that location as the first choice.</summary>
    public static string In(string served, string location)
    {
        JsonNode root = JsonNode.Parse(served)!;
        JsonArray choices = root as JsonArray ?? (root["proxy-groups"]?[0]!["proxies"] ?? root["outbounds"]![0]!["outbounds"]!).AsArray();
        JsonNode chosen = choices.Single(one =>
            $"{(one is JsonObject ? one["remarks"] : one)}".EndsWith(location, StringComparison.Ordinal)
        )!;
        choices.Remove(chosen);
        choices.Insert(0, chosen);

        // YAML has no escapes for the halves of a flag.
        string text = root.ToJsonString(new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping });
        return Enumerable
            .Range(0xDDE6, 26)
            .Aggregate(text, (json, low) => json.Replace($@"\uD83C\u{low:X}", $"\uD83C{(char)low}", StringComparison.Ordinal));
    }
}
