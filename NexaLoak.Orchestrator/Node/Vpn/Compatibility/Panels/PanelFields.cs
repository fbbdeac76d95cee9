using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Xray.Config;

namespace NexaLoak.Orchestrator.Compatibility.Panels;

/// <summary>
/// Reads the fields of a panel's record. A missing field is empty or 0. An unreadable one throws <see cref="FormatException"/>, because
/// 0 would mean unlimited.
/// </summary>
internal static partial class PanelFields
{
    private const int QuotedLength = 40;

    // As seconds this is in the year 10000, and as milliseconds in 1978.
    private const long MinMilliseconds = 253_402_300_800;

    /// <summary>A field; undefined if it is missing. A name such as <c>subId</c> also finds a database's column <c>sub_id</c>.</summary>
    public static JsonElement Field(this JsonElement record, string name) =>
        record.ValueKind != JsonValueKind.Object ? default
        : record.TryGetProperty(name, out JsonElement value) ? value
        : name.AsSpan().ContainsAnyInRange('A', 'Z') ? record.Field(JsonNamingPolicy.SnakeCaseLower.ConvertName(name))
        : default;

    /// <summary>Whether a field is present, even as <c>null</c>.</summary>
    public static bool Has(this JsonElement record, string name) => record.Field(name).ValueKind != JsonValueKind.Undefined;

    /// <summary>An object, which a database stores as text.</summary>
    public static JsonElement Nested(this JsonElement record, string name) =>
        record.Field(name) is { ValueKind: JsonValueKind.String } text ? JsonElement.Parse(text.GetString()!) : record.Field(name);

    /// <summary>The items of an array.</summary>
    public static JsonElement[] List(this JsonElement record, string name) =>
        record.Field(name) is { ValueKind: JsonValueKind.Array } list ? [.. list.EnumerateArray()] : [];

    /// <summary>A part of an engine's config. As in Xray, keys ignore case, and the last of equal ones counts.</summary>
    public static JsonObject ToConfig(this JsonElement part)
    {
        var fields = new JsonObject(OperatorDocument.Keys);
        foreach (JsonProperty field in part.ValueKind is JsonValueKind.Object ? part.EnumerateObject().ToArray() : [])
        {
            fields[field.Name] = field.Value.ValueKind switch
            {
                JsonValueKind.Object => field.Value.ToConfig(),
                JsonValueKind.Array => JsonArray.Create(field.Value),
                _ => JsonValue.Create(field.Value),
            };
        }

        return fields;
    }

    /// <summary>Any value as text, exactly as it is.</summary>
    public static string Exact(this JsonElement record, string name) => record.Field(name).ToString();

    /// <summary>A keyword, in lower case.</summary>
    public static string Keyword(this JsonElement record, string name) => record.Exact(name).Trim().ToLowerInvariant();

    /// <summary>A switch; <c>null</c> if it is missing.</summary>
    public static bool? Flag(this JsonElement record, string name) =>
        record.Keyword(name) switch
        {
            "" => null,
            "true" or "t" or "1" => true,
            "false" or "f" or "0" => false,
            _ => throw record.Unreadable(name),
        };

    /// <summary>A number, also as text or with a fraction.</summary>
    public static long Signed(this JsonElement record, string name) => ParseNumber(record.Keyword(name)) ?? throw record.Unreadable(name);

    /// <summary>A number of bytes.</summary>
    public static ulong Bytes(this JsonElement record, string name) => (ulong)Math.Max(0, record.Signed(name));

    /// <summary>A small count.</summary>
    public static uint Amount(this JsonElement record, string name) => (uint)Math.Clamp(record.Signed(name), 0, int.MaxValue);

    /// <summary>A duration in seconds, as milliseconds.</summary>
    public static long Duration(this JsonElement record, string name) =>
        Math.Clamp(record.Signed(name), 0, UserCommands.LongestHoldMs / TimeSpan.MillisecondsPerSecond) * TimeSpan.MillisecondsPerSecond;

    /// <summary>Unix seconds, Unix milliseconds or an ISO date, as Unix milliseconds. Without a zone it is UTC.</summary>
    public static long Time(this JsonElement record, string name)
    {
        string text = record.Exact(name).Trim();
        return ParseNumber(text) switch
        {
            < 0 => 1,
            < MinMilliseconds and long seconds => seconds * TimeSpan.MillisecondsPerSecond,
            long milliseconds => Math.Min(milliseconds, DateTimeOffset.MaxValue.ToUnixTimeMilliseconds()),
            _ when YearFirst().IsMatch(text)
                    && DateTimeOffset.TryParse(
                        text,
                        CultureInfo.InvariantCulture,
                        DateTimeStyles.AssumeUniversal,
                        out DateTimeOffset time
                    ) => Math.Max(1, time.ToUnixTimeMilliseconds()),
            _ => throw record.Unreadable(name),
        };
    }

    /// <summary>The error for a field's value.</summary>
    public static FormatException Unreadable(this JsonElement record, string name) =>
        new($"'{FleetRules.ToText(record.Exact(name), QuotedLength)}' is not a valid {name}; correct it and import again");

    private static long? ParseNumber(string text) =>
        text.Length == 0 ? 0
        : decimal.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out decimal number)
            ? (long)Math.Clamp(Math.Ceiling(number), -long.MaxValue, long.MaxValue)
        : null;

    [GeneratedRegex("^[0-9]{4}[-/]")]
    private static partial Regex YearFirst();
}
