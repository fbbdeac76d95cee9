using System.Globalization;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;

namespace NexaLoak.Orchestrator.Api.Pipeline;

/// <summary>Reads the shape of request and response records from their JSON metadata.</summary>
internal static class ContractFields
{
    /// <summary>The properties that appear in JSON.</summary>
    public static IEnumerable<JsonPropertyInfo> Fields(this JsonTypeInfo record) => record.Properties.Where(field => field.Get is not null);

    /// <summary>An attribute of the property, if it has one.</summary>
    public static T? Attribute<T>(this JsonPropertyInfo field)
        where T : Attribute => field.AttributeProvider?.GetCustomAttributes(typeof(T), inherit: true).OfType<T>().FirstOrDefault();

    /// <summary>The type of a list's items; <c>null</c> for a field that is no list.</summary>
    public static Type? ItemType(this JsonPropertyInfo field) =>
        field.Options.GetTypeInfo(field.PropertyType) is { Kind: JsonTypeInfoKind.Enumerable } list ? list.ElementType : null;

    /// <summary>The JSON Schema type of a scalar; <c>null</c> for other types.</summary>
    public static string? ScalarOf(Type type) =>
        Type.GetTypeCode(Nullable.GetUnderlyingType(type) ?? type) switch
        {
            TypeCode.String => "string",
            TypeCode.Boolean => "boolean",
            >= TypeCode.SByte and <= TypeCode.UInt64 => "integer",
            TypeCode.Single or TypeCode.Double or TypeCode.Decimal => "number",
            _ => IsTimestamp(type) ? "string" : null,
        };

    /// <summary>Whether the type is written as ISO 8601.</summary>
    public static bool IsTimestamp(Type type) => type == typeof(DateTimeOffset) || type == typeof(DateTimeOffset?);

    /// <summary>Whether the type is an integer that cannot be negative.</summary>
    public static bool IsUnsigned(Type type) =>
        Type.GetTypeCode(Nullable.GetUnderlyingType(type) ?? type) is TypeCode.UInt16 or TypeCode.UInt32 or TypeCode.UInt64;

    /// <summary>Converts text from a URL to JSON. Text that does not fit the type stays a string, which the binder then refuses.</summary>
    public static JsonNode FromText(Type type, string text) =>
        ScalarOf(type) switch
        {
            "boolean" when bool.TryParse(text, out bool flag) => flag,
            "integer" when decimal.TryParse(text, NumberStyles.Integer, CultureInfo.InvariantCulture, out decimal whole) => whole,
            "number" when decimal.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out decimal number) => number,
            _ => text,
        };

    /// <summary>What a field takes, for an error message.</summary>
    public static string Expectation(this JsonPropertyInfo field) =>
        ScalarOf(field.PropertyType) switch
        {
            _ when IsTimestamp(field.PropertyType) => "an ISO 8601 timestamp with an offset, such as 2030-01-31T00:00:00Z",
            "string" => "a string",
            "boolean" => "true or false",
            "integer" => IsUnsigned(field.PropertyType) ? "a non-negative integer in range" : "an integer in range",
            "number" => "a number",
            _ => field.ItemType() is { } item
                ? $"an array of {ScalarOf(item) ?? "object"}s"
                : "an object as the OpenAPI document describes it",
        };
}
