using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace NexaLoak.Tests.Orchestrator.Api;

/// <summary>Checks JSON against the schemas of an OpenAPI document. A field that the schema does not describe is an error.</summary>
internal sealed partial class SchemaCheck(JsonNode document)
{
    public IEnumerable<string> Errors(JsonNode schema, JsonNode? value, string path = "$")
    {
        if (schema["$ref"] is { } reference)
        {
            return Errors(document["components"]!["schemas"]![reference.ToString().Split('/')[^1]]!, value, path);
        }

        if (schema["anyOf"] is JsonArray options)
        {
            return options.Select(option => Errors(option!, value, path).ToArray()).MinBy(errors => errors.Length)!;
        }

        string[] types = schema["type"] is JsonArray list ? [.. list.GetValues<string>()] : [(string)schema["type"]!];
        return value switch
        {
            _ when !types.Any(type => Is(type, value)) =>
            [
                $"{path} is {value?.ToJsonString() ?? "null"}, not {string.Join(" or ", types)}",
            ],
            _ when schema["enum"] is JsonArray allowed && !allowed.Any(one => JsonNode.DeepEquals(one, value)) => [$"{path} is {value}"],
            JsonValue when (string?)schema["format"] == "date-time" && !Iso8601().IsMatch(value.ToString()) => [$"{path} is not ISO 8601"],
            JsonArray items => items.SelectMany(item => Errors(schema["items"]!, item, $"{path}[]")),
            JsonObject fields => ErrorsOfFields(schema, fields, path),
            _ => [],
        };
    }

    private static bool Is(string type, JsonNode? value) =>
        value?.GetValueKind() switch
        {
            null => type == "null",
            JsonValueKind.True or JsonValueKind.False => type == "boolean",
            JsonValueKind.Number => type == "number" || (type == "integer" && !value.ToString().Contains('.', StringComparison.Ordinal)),
            var kind => type.Equals(kind.ToString(), StringComparison.OrdinalIgnoreCase),
        };

    private IEnumerable<string> ErrorsOfFields(JsonNode schema, JsonObject fields, string path) =>
        [
            .. (schema["required"]?.AsArray().GetValues<string>() ?? [])
                .Where(name => !fields.ContainsKey(name))
                .Select(name => $"{path} lacks {name}"),
            .. fields.SelectMany(field =>
                (schema["properties"]?[field.Key] ?? schema["additionalProperties"] as JsonObject) is { } described
                    ? Errors(described, field.Value, $"{path}.{field.Key}")
                    : [$"{path}.{field.Key} is not described"]
            ),
        ];

    [GeneratedRegex(@"^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(\.\d+)?Z$")]
    private static partial Regex Iso8601();
}
