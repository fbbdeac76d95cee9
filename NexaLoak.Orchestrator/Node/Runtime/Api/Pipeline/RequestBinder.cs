using System.ComponentModel;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;
using Microsoft.Extensions.Primitives;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Fleet;

namespace NexaLoak.Orchestrator.Api.Pipeline;

/// <summary>Validates the fields of a request against its record type, and creates the record.</summary>
internal static class RequestBinder
{
    private const int MaxQuotedLength = 64;

    /// <summary>The JSON value of a path or query parameter.</summary>
    public static JsonNode FromUrl(JsonPropertyInfo field, StringValues values) =>
        field.ItemType() is { } item
            ? new JsonArray([.. values.Select(value => ContractFields.FromText(item, value ?? ""))])
            : ContractFields.FromText(field.PropertyType, values.ToString());

    /// <summary>Creates the record.</summary>
    /// <exception cref="OperatorException">A field is unknown, missing or of the wrong type.</exception>
    public static object Bind(JsonObject input, JsonTypeInfo record)
    {
        Dictionary<string, JsonPropertyInfo> fields = record.Fields().ToDictionary(field => field.Name);
        foreach ((string name, JsonNode? value) in input)
        {
            if (!fields.TryGetValue(name, out JsonPropertyInfo? field))
            {
                throw Unknown("field", name, fields.Keys);
            }

            if (value is JsonArray items && items.Contains(null))
            {
                throw WrongType(field);
            }

            IEnumerable<JsonNode?> values = value as JsonArray ?? Enumerable.Repeat(value, value is null ? 0 : 1);
            if (field.Attribute<OneOfAttribute>() is { } choice && !values.All(one => choice.Values.Contains(one!.ToString())))
            {
                throw OperatorException.Invalid($"'{name}' must be one of: {string.Join(", ", choice.Values)}.");
            }
        }

        if (fields.Values.FirstOrDefault(field => field.IsRequired && input[field.Name] is null) is { } missing)
        {
            throw OperatorException.Invalid($"'{missing.Name}' is required. It takes {missing.Expectation()}.");
        }

        try
        {
            object request = input.Deserialize(record)!;
            (request as PatchRequest)?.NullFields = [.. input.Where(field => field.Value is null).Select(field => field.Key)];
            return request;
        }
        catch (JsonException error) when (error.Path?.Split('.', '[') is [_, var name, ..] && fields.ContainsKey(name))
        {
            throw WrongType(fields[name]);
        }
    }

    /// <summary>The error for input that the operation does not take.</summary>
    public static OperatorException Unknown(string kind, string name, IEnumerable<string> known)
    {
        string remedy = known.Any() ? $"The known ones are: {string.Join(", ", known)}." : "Remove it.";
        return new OperatorException($"Unknown {kind} '{Quote(name)}', so nothing was done. {remedy}") { Error = ApiError.UnknownField };
    }

    /// <summary>A caller's name for something, as one short line.</summary>
    public static string Quote(string name) => FleetRules.ToText(string.Concat(name.EnumerateRunes().Take(MaxQuotedLength)));

    private static OperatorException WrongType(JsonPropertyInfo field) =>
        OperatorException.Invalid(
            $"'{field.Name}' must be {field.Expectation()}. {field.Attribute<DescriptionAttribute>()?.Description}".TrimEnd()
        );
}
