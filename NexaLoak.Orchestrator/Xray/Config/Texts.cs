using System.Text.Json.Nodes;

namespace NexaLoak.Orchestrator.Xray.Config;

/// <summary>Reads and writes texts in JSON as V2Ray and Xray understand it.</summary>
internal static class Texts
{
    /// <summary>The text at a key; <c>null</c> when there is none.</summary>
    public static string? Text(this JsonObject fields, string key) => fields[key] is JsonValue value && value.TryGetValue(out string? text) ? text : null;

    /// <summary>The same in lower case, for values whose case the engines ignore; empty when there is none.</summary>
    public static string Keyword(this JsonObject fields, string key) => fields.Text(key)?.ToLowerInvariant() ?? "";

    /// <summary>The object at a key, to read from; empty when there is none.</summary>
    public static JsonObject Section(this JsonObject fields, string key) => fields[key] as JsonObject ?? [];

    /// <summary>The objects in the array at a key.</summary>
    public static IEnumerable<JsonObject> Objects(this JsonObject fields, string key) =>
        (fields[key] as JsonArray ?? []).OfType<JsonObject>();

    /// <summary>A list of texts, which may also be written as one text with commas; <c>null</c> when there is none.</summary>
    public static IReadOnlyList<string>? List(this JsonObject fields, string key) => fields[key] switch
    {
        JsonArray items => [.. items.OfType<JsonValue>().Where(item => item.TryGetValue(out string? _)).Select(item => item.GetValue<string>())],
        JsonValue value when value.TryGetValue(out string? text) => text.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries),
        _ => null,
    };

    /// <summary>The object at a key, which is made when it is not there.</summary>
    /// <exception cref="OperatorException">There is something else.</exception>
    public static JsonObject Part(this JsonObject fields, string key)
    {
        fields[key] ??= new JsonObject(fields.Options);
        return fields[key] as JsonObject ?? throw new OperatorException($"{fields.GetPath()}.{key}: an object is expected. Write {{ … }} here.");
    }

    /// <summary>The array at a key, which is made when it is not there.</summary>
    /// <exception cref="OperatorException">There is something else.</exception>
    public static JsonArray Items(this JsonObject fields, string key)
    {
        fields[key] ??= new JsonArray();
        return fields[key] as JsonArray ?? throw new OperatorException($"{fields.GetPath()}.{key}: a list is expected. Write [ … ] here.");
    }

    /// <summary>Texts as JSON.</summary>
    public static JsonArray ToJson(this IEnumerable<string> texts) => new([.. texts.Select(text => JsonValue.Create(text))]);
}
