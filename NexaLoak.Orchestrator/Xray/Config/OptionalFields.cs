using System.Text.Json.Nodes;

namespace NexaLoak.Orchestrator.Xray.Config;

/// <summary>Sets JSON fields unless the value is empty: apps send an empty Host header, for example, instead of their default.</summary>
internal static class OptionalFields
{
    /// <summary>Sets a string.</summary>
    public static JsonObject With(this JsonObject fields, string key, string value) =>
        fields.With(key, value.Length == 0 ? null : JsonValue.Create(value));

    /// <summary>Sets a list of strings.</summary>
    public static JsonObject With(this JsonObject fields, string key, IReadOnlyList<string> values) =>
        fields.With(key, values.Count == 0 ? null : values.ToJson());

    /// <summary>Sets any value but <c>null</c> and an empty object.</summary>
    public static JsonObject With(this JsonObject fields, string key, JsonNode? value)
    {
        if (value is not (null or JsonObject { Count: 0 }))
        {
            fields[key] = value;
        }

        return fields;
    }
}
