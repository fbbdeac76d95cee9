using System.Globalization;
using System.Text.Json.Nodes;

namespace NexaLoak.Orchestrator.Compatibility.Marzban;

/// <summary>Reads fields as bots send them: numbers may be floats or strings, and PHP writes an empty object as <c>[]</c>.</summary>
internal static class MarzbanFields
{
    public static string? String(this JsonObject fields, string name) =>
        fields[name] is null or JsonValue ? fields[name]?.ToString() : throw MarzbanErrors.Invalid(name, "Input should be a valid string");

    public static JsonObject Section(this JsonObject fields, string name) =>
        fields[name] switch
        {
            JsonObject section => section,
            null or JsonArray { Count: 0 } => [],
            _ => throw MarzbanErrors.Invalid(name, "Input should be a valid dictionary"),
        };

    public static long? Number(this JsonObject fields, string name, long max) =>
        fields[name] is not { } value ? null
        : !decimal.TryParse(value.ToString(), NumberStyles.Float, CultureInfo.InvariantCulture, out decimal number)
            ? throw MarzbanErrors.Invalid(name, "Input should be a valid integer")
        : number < 0 ? throw MarzbanErrors.Invalid(name, "Input should be greater than or equal to 0")
        : number > max ? throw MarzbanErrors.Invalid(name, $"Input should be less than or equal to {max}")
        : Math.Max((long)number, Math.Sign(number)); // A fraction must not become 0, which means unlimited.

    public static string? Choice(this JsonObject fields, string name, params string[] choices) =>
        fields.String(name) is not { } text ? null
        : choices.Contains(text) ? text
        : throw MarzbanErrors.Invalid(name, $"Input should be '{string.Join("', '", choices[..^1])}' or '{choices[^1]}'");
}
