using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Api.Pipeline;
using NUnit.Framework;

namespace NexaLoak.Tests.Documentation;

/// <summary>Generates the dashboard's TypeScript types from a voter's OpenAPI document.</summary>
[Parallelizable]
public sealed class DashboardTypesTests
{
    private const string Path = "NexaLoak.Orchestrator/Node/Dashboard/Web/api/schema.d.ts";

    [Test]
    public async Task The_types_match_the_OpenAPI_document()
    {
        JsonObject document = await HttpApiReferenceTests.ReadDocumentAsync();
        IEnumerable<string> operations =
            from path in document["paths"]!.AsObject()
            from method in path.Value!.AsObject()
            select $"  \"{method.Key.ToUpperInvariant()} {path.Key[ApiV2.Prefix.Length..]}\": {OperationType(method.Value!)};";
        IEnumerable<string> schemas = document["components"]!["schemas"]!
            .AsObject()
            .OrderBy(schema => schema.Key, StringComparer.Ordinal)
            .Select(schema => $"export type {schema.Key} = {TypeOf(schema.Value!)};");
        string[] lines =
        [
            "// Generated. To update it, run the tests in NexaLoak.Tests/Documentation with RAFT_REWRITE_SURFACE=1.",
            "export type Operations = {",
            .. operations,
            "};",
            .. schemas,
        ];

        GeneratedPage.AssertFileMatches(Path, string.Concat(lines.Select(line => Wrap(line) + "\n")));
    }

    private static string OperationType(JsonNode operation)
    {
        IEnumerable<string> parameters = operation["parameters"]!
            .AsArray()
            .Where(parameter => (string)parameter!["in"]! != "header" && (string)parameter["name"]! != "dryRun")
            .Select(parameter => Field((string)parameter!["name"]!, (bool)parameter["required"]!, parameter["schema"]!));
        JsonNode? body = operation["requestBody"]?["content"]!["application/json"]?["schema"];
        string scope = operation["security"]!.AsArray() is [{ } security] ? Union(security["token"]!) : "never";
        JsonNode response = operation["responses"]!.AsObject().First().Value!["content"]!.AsObject().First().Value!["schema"]!;
        return $"{{ scope: {scope}; request: {ObjectType([.. parameters, .. Fields(body)])}; response: {TypeOf(response)} }}";
    }

    private static string TypeOf(JsonNode schema) =>
        schema["$ref"] is { } reference ? ((string)reference!).Split('/')[^1]
        : schema["anyOf"] is JsonArray options ? string.Join(" | ", options.Select(option => TypeOf(option!)))
        : schema["enum"] is { } values ? Union(values)
        : schema["type"] is JsonArray types ? string.Join(" | ", types.Select(type => TypeOf(schema, (string)type!)))
        : TypeOf(schema, (string)schema["type"]!);

    private static string TypeOf(JsonNode schema, string type) =>
        type switch
        {
            "integer" => "number",
            "string" when (string?)schema["format"] == "binary" => "File",
            "array" => $"ReadonlyArray<{TypeOf(schema["items"]!)}>",
            "object" when schema["additionalProperties"] is JsonObject values => $"{{ [name: string]: {TypeOf(values)} }}",
            "object" => ObjectType([.. Fields(schema)]),
            _ => type,
        };

    private static IEnumerable<string> Fields(JsonNode? schema) =>
        (schema?["properties"]?.AsObject() ?? []).Select(field =>
            Field(field.Key, schema!["required"]!.AsArray().Any(name => (string)name! == field.Key), field.Value!)
        );

    private static string Field(string name, bool isRequired, JsonNode schema) => $"{name}{(isRequired ? "" : "?")}: {TypeOf(schema)}";

    private static string ObjectType(string[] fields) => fields is [] ? "Record<string, never>" : $"{{ {string.Join("; ", fields)} }}";

    private static string Union(JsonNode values) => string.Join(" | ", values.AsArray().Select(value => value?.ToJsonString() ?? "null"));

    private static string Wrap(string line)
    {
        if (line.Length <= GeneratedPage.Width)
        {
            return line;
        }

        string head = line[..GeneratedPage.Width];
        int end = (head.LastIndexOf("; ", StringComparison.Ordinal) is > 0 and var field ? field : head.LastIndexOf('|')) + 1;
        return $"{line[..end]}\n{Wrap($"    {line[end..].TrimStart()}")}";
    }
}
