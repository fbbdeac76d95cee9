using System.Text.Json;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.WebUtilities;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Providers.Contracts;

/// <summary>A service's OpenAPI document, against which recorded exchanges are checked.</summary>
internal sealed class OpenApiContract(JsonNode document)
{
    private const string Variable = "NEXALOAK_OPENAPI";

    private readonly OpenApiSchemas _schemas = new(document);

    /// <summary>Reads a service's document and applies the exemptions. Skips the test if no directory is configured.</summary>
    public static OpenApiContract Load(string service)
    {
        string directory = Prerequisites.Variable(Variable, "openapi", "See docs/development/provider-contracts.md.");

        string path = Path.GetFullPath(Path.Combine(directory, $"{service}.openapi.json"), Repository.Root);
        Assert.That(path, Does.Exist, $"{Variable} must name a directory with {service}.openapi.json");
        JsonNode document = JsonNode.Parse(File.ReadAllText(path))!;
        Exempt(service, document["components"]!["schemas"]!);
        return new OpenApiContract(document);
    }

    /// <summary>The operation of an exchange, such as <c>DELETE /servers/{id}</c>; <c>null</c> if the document lacks it.</summary>
    public string? OperationOf(Exchange exchange) => TemplateOf(exchange) is { } template ? $"{exchange.Method} {template}" : null;

    /// <summary>The ways in which a request or its response violates the document.</summary>
    public string[] Check(Exchange exchange)
    {
        string[] problems = TemplateOf(exchange) is { } template ? [.. Check(exchange, template)] : ["the document has no such operation"];
        return [.. problems.Select(problem => $"{exchange.Method} {exchange.Target}: {problem}")];
    }

    private static void Exempt(string service, JsonNode schemas)
    {
        if (service == "hetzner")
        {
            // Hetzner removed this field in July 2026.
            MakeOptional(schemas["server"], "datacenter");
        }
        else if (service == "cloudflare")
        {
            // A and TXT records have no data, and a record without a comment has null.
            MakeOptional(schemas["dns-records_dns-record-response"], "data");
            schemas["dns-records_comment"]!["nullable"] = true;
        }
        else if (service == "discord")
        {
            // One webhook body serves several chat services. These fields are Slack's.
            foreach (string field in new[] { "text", "unfurl_links", "unfurl_media" })
            {
                schemas["IncomingWebhookRequestPartial"]!["properties"]![field] = true;
            }
        }

        static void MakeOptional(JsonNode? schema, string field) => schema!["required"]!.AsArray().RemoveAll(name => $"{name}" == field);
    }

    private static JsonNode? SchemaOf(JsonNode? message) => message?["content"]?["application/json"]?["schema"];

    private static string[] SegmentsOf(string target) => target.Split('?')[0].Split('/');

    private string? TemplateOf(Exchange exchange)
    {
        string[] segments = SegmentsOf(exchange.Target);
        return document["paths"]!
            .AsObject()
            .Where(path => path.Value![exchange.Method.ToLowerInvariant()] is not null)
            .Select(path => path.Key)
            .Where(path => SegmentsOf(path).Length == segments.Length)
            .Where(path => SegmentsOf(path).Zip(segments).All(pair => pair.First == pair.Second || pair.First.StartsWith('{')))
            .MinBy(path => path.Count(sign => sign == '{'));
    }

    private IEnumerable<string> Check(Exchange exchange, string template)
    {
        JsonNode path = document["paths"]![template]!,
            operation = path[exchange.Method.ToLowerInvariant()]!;
        JsonNode[] parameters = [.. new[] { path, operation }.SelectMany(one => one["parameters"]?.AsArray() ?? []).OfType<JsonNode>()];
        return CheckParameters(exchange, template, parameters)
            .Concat(CheckRequest(exchange.Request, operation["requestBody"]).Select(problem => $"request: {problem}"))
            .Concat(CheckResponse(exchange, operation["responses"]!).Select(problem => $"response {exchange.Status}: {problem}"));
    }

    private IEnumerable<string> CheckParameters(Exchange exchange, string template, JsonNode[] parameters)
    {
        (string Place, string Name, string Value)[] given =
        [
            .. SegmentsOf(template)
                .Zip(SegmentsOf(exchange.Target))
                .Where(pair => pair.First.StartsWith('{'))
                .Select(pair => ("path", pair.First[1..^1], Uri.UnescapeDataString(pair.Second))),
            .. QueryHelpers
                .ParseQuery(exchange.Target.Split('?').ElementAtOrDefault(1))
                .SelectMany(query => query.Value.Select(value => ("query", query.Key, value!))),
        ];
        foreach ((string place, string name, string value) in given)
        {
            JsonNode? schema = Array.Find(parameters, one => $"{one["in"]}" == place && $"{one["name"]}" == name)?["schema"];

            // A URL has no types: the text may stand for a string, a number, a boolean, or one element of a list of them.
            string quoted = JsonSerializer.Serialize(value);
            if (schema is null)
            {
                yield return $"unknown parameter {name}";
            }
            else if (new[] { quoted, value, $"[{quoted}]", $"[{value}]" }.All(json => _schemas.Check(schema, json).Length > 0))
            {
                yield return $"parameter {name} has the invalid value {quoted}";
            }
        }

        foreach (JsonNode parameter in parameters.Where(one => $"{one["in"]}" == "query" && $"{one["required"]}" == "true"))
        {
            if (!given.Any(one => one.Name == $"{parameter["name"]}"))
            {
                yield return $"parameter {parameter["name"]} is missing";
            }
        }
    }

    // The cloud clients send {} where there is nothing to send, because .NET retries a request without a body by itself.
    private string[] CheckRequest(string body, JsonNode? description) =>
        SchemaOf(description) is { } schema ? _schemas.Check(schema, body, isClosed: true)
        : body is "" or "{}" ? []
        : ["the operation takes no body"];

    private string[] CheckResponse(Exchange exchange, JsonNode responses)
    {
        int kind = exchange.Status / 100;
        JsonNode? response = responses[$"{exchange.Status}"]
            ?? responses[$"{kind}XX"]
            ?? responses[$"{kind}xx"]
            ?? (kind > 3 ? responses["default"] : null);
        return response is null ? ["the operation has no such status"]
            : SchemaOf(response) is { } schema ? _schemas.Check(schema, exchange.Response)
            : exchange.Response.Length == 0 ? []
            : ["the status has no body"];
    }
}
