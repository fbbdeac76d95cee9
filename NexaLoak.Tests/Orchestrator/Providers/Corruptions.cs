using System.Text.Json;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Providers.Clouds;

namespace NexaLoak.Tests.Orchestrator.Providers;

/// <summary>Malformed variants of a valid response body.</summary>
internal static class Corruptions
{
    private static readonly string[] Bodies =
    [
        "",
        " ",
        "{}",
        "[]",
        "[null]",
        "[{}]",
        "null",
        "\"text\"",
        "7",
        "true",
        "<html><body>Just a moment...</body></html>",
    ];

    private static readonly string[] Values = ["null", "7", "\"text\"", "true", "[]", "{}"];

    /// <summary>Bodies that have nothing usable in them. An empty array is valid where the API answers with an array.</summary>
    public static IEnumerable<string> OfBody(string valid) =>
        Bodies
            .Where(body => body != "[]" || !valid.StartsWith('['))
            .Concat(valid.Length > 1 ? [valid[..(valid.Length / 3)], valid[..(valid.Length * 2 / 3)], valid[..^1]] : []);

    /// <summary>The body with one value null, of another type, or left out, for every value in it.</summary>
    public static IEnumerable<string> OfFields(string valid) =>
        valid is ['{' or '[', ..] ? Variants(JsonNode.Parse(valid)!).Select(variant => variant.ToJsonString()) : [];

    private static IEnumerable<JsonNode> Variants(JsonNode node)
    {
        if (node is JsonArray items)
        {
            for (int i = 0; i < items.Count; i++)
            {
                foreach (JsonNode? replacement in Replacements(items[i]))
                {
                    JsonNode copy = node.DeepClone();
                    copy[i] = replacement;
                    yield return copy;
                }
            }
        }

        foreach ((string name, JsonNode? value) in node as JsonObject ?? [])
        {
            foreach (JsonNode? replacement in Replacements(value))
            {
                JsonNode copy = node.DeepClone();
                copy[name] = replacement;
                yield return copy;
            }

            // Without this label, it is a valid description of another owner's server.
            if (name != CloudMark.Cluster)
            {
                JsonObject copy = node.DeepClone().AsObject();
                copy.Remove(name);
                yield return copy;
            }
        }
    }

    private static IEnumerable<JsonNode?> Replacements(JsonNode? value) =>
        Values
            .Select(other => JsonNode.Parse(other))
            .Where(other => KindOf(other) != KindOf(value))
            .Concat(value is null ? [] : Variants(value));

    private static JsonValueKind KindOf(JsonNode? node) =>
        node?.GetValueKind() switch
        {
            null => JsonValueKind.Null,
            JsonValueKind.False => JsonValueKind.True,
            { } kind => kind,
        };
}
