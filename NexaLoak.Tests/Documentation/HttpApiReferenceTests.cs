using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Builder;
using NexaLoak.Orchestrator.Api.OpenApi;
using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Tests.Orchestrator;
using NUnit.Framework;

namespace NexaLoak.Tests.Documentation;

/// <summary>Generates the HTTP API reference from a voter's OpenAPI document.</summary>
[Parallelizable]
public sealed class HttpApiReferenceTests
{
    [Test]
    public async Task The_page_matches_the_OpenAPI_document()
    {
        var page = new GeneratedPage("HTTP API reference");
        page.Paragraph(
            """
            Every voter serves these operations below `/api/v2`. [API conventions](api-conventions.md) describes tokens, errors, pagination,
            dry runs and retries. The schemas of all requests and responses, with a description of the fields, are at `/api/v2/docs` on a
            voter, and as an OpenAPI document at `/api/v2/openapi.json`. `/api/v1/docs` describes the previous version.
            """
        );
        page.Block("    curl -H \"Authorization: Bearer $NEXALOAK_TOKEN\" http://127.0.0.1:7480/api/v2/users");
        page.Paragraph("Required fields are **bold**. Every write also takes `?dryRun=true` and an `Idempotency-Key` header.");
        var operations =
            from path in (await ReadDocumentAsync())["paths"]!.AsObject()
            from method in path.Value!.AsObject()
            let route = $"{method.Key.ToUpperInvariant()} {path.Key[ApiV2.Prefix.Length..]}"
            select (Route: route, Entry: method.Value!);
        page.Table(["operation", "scope", "description", "request fields"], operations.Select(one => Row(one.Route, one.Entry)));
        page.AssertMatches("http-api.md");
    }

    internal static async Task<JsonObject> ReadDocumentAsync()
    {
        using var files = new FleetFiles(Alone.Of);
        await using WebApplication app = files.BuildNode();
        return OpenApiDocument.Of(ApiV2.Prefix, "", app.Mapped<IRouteDescription>());
    }

    private static string[] Row(string route, JsonNode operation)
    {
        string scopes = operation["security"]!.AsArray() is [{ } security] ? string.Join(" or ", Strings(security["token"])) : "none";
        IEnumerable<string> query = operation["parameters"]!
            .AsArray()
            .Where(parameter => (string)parameter!["in"]! == "query" && (string)parameter["name"]! != "dryRun")
            .Select(parameter => Field((string)parameter!["name"]!, (bool)parameter["required"]!));
        JsonNode? content = operation["requestBody"]?["content"];
        IEnumerable<string> body =
            content?["application/json"]?["schema"] is { } schema
                ? schema["properties"]!.AsObject().Select(field => Field(field.Key, Strings(schema["required"]).Contains(field.Key)))
            : content is null ? []
            : ["the file"];
        string[] fields = [.. List("query", query), .. List("body", body)];
        return [$"`{route}`", scopes, (string)operation["summary"]!, string.Join("; ", fields)];
    }

    private static string Field(string name, bool isRequired) => isRequired ? $"**`{name}`**" : $"`{name}`";

    private static string[] List(string place, IEnumerable<string> fields) =>
        string.Join(", ", fields) is { Length: > 0 } list ? [$"{place}: {list}"] : [];

    private static IEnumerable<string> Strings(JsonNode? array) => array!.AsArray().Select(item => (string)item!);
}
