using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;
using System.Text.Unicode;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.Primitives;
using NexaLoak.Orchestrator.Api.Access;

namespace NexaLoak.Orchestrator.Api.Pipeline;

/// <summary>Collects the fields of a v2 request from its path, query and body. Input in the wrong place is an error.</summary>
internal static class V2Input
{
    /// <summary>The fields, not yet validated.</summary>
    public static async Task<JsonObject> ReadAsync(ApiOperation operation, HttpRequest request)
    {
        // Routing ignores a final slash, so /users/NAME with an empty name would list all users.
        if (request.Path.Value!.EndsWith('/'))
        {
            throw OperatorException.NotFound("The path ends with '/'. Remove it, or add the name that is missing after it.");
        }

        Dictionary<string, JsonPropertyInfo> fields = operation.RequestType.Fields().ToDictionary(field => field.Name);
        string[] inPath = [.. operation.Route.Parameters];
        string[] others = [.. fields.Keys.Except(inPath)];
        JsonObject input = operation.MaxUploadBytes is null ? await ReadBodyAsync(request) : [];
        string[] inBody = operation.HasJsonBody ? others : [];
        if (input.Select(field => field.Key).Except(inBody).FirstOrDefault() is { } unknown)
        {
            throw RequestBinder.Unknown("body field", unknown, inBody);
        }

        string[] inQuery = [.. others.Except(inBody), .. operation.IsWrite ? (string[])[DryRunFlag.Name] : []];
        foreach ((string name, StringValues values) in request.Query)
        {
            if (!inQuery.Contains(name) && !(operation.IsWrite && DryRunFlag.IsName(name)))
            {
                throw inBody.Contains(name)
                    ? OperatorException.Invalid($"'{name}' belongs in the JSON body, not in the query, so nothing was done.")
                    : RequestBinder.Unknown("query parameter", name, inQuery);
            }

            if (fields.TryGetValue(name, out JsonPropertyInfo? field))
            {
                input[name] =
                    values.Count == 1 || field.ItemType() is not null
                        ? RequestBinder.FromUrl(field, values)
                        : throw OperatorException.Invalid($"Give the query parameter '{name}' only once.");
            }
        }

        foreach (string name in inPath)
        {
            input[name] = RequestBinder.FromUrl(fields[name], PathValue(ApiV2.Prefix + operation.Route.Path, name, request));
        }

        return input;
    }

    // Kestrel leaves %2F encoded, so routing cannot tell the name "a/b" from "a%2Fb". The raw target can.
    public static string PathValue(string template, string name, HttpRequest request)
    {
        string routed = (string)request.RouteValues[name]!;
        string[] raw = request.HttpContext.Features.GetRequiredFeature<IHttpRequestFeature>().RawTarget.Split('?')[0].Split('/');
        return routed.Contains("%2F", StringComparison.OrdinalIgnoreCase) && raw.Length == request.Path.Value!.Split('/').Length
            ? Uri.UnescapeDataString(raw[Array.IndexOf(template.Split('/'), $"{{{name}}}")])
            : routed;
    }

    // The content type is not checked, because curl labels JSON as a form by default.
    public static async Task<JsonObject> ReadBodyAsync(HttpRequest request)
    {
        using var body = new MemoryStream();
        await request.Body.CopyToAsync(body, request.HttpContext.RequestAborted);
        if (body.Length == 0)
        {
            return [];
        }

        if (!Utf8.IsValid(body.GetBuffer().AsSpan(0, (int)body.Length)))
        {
            throw OperatorException.Invalid("The body is not UTF-8. Send JSON in that encoding.");
        }

        try
        {
            body.Position = 0;
            JsonNode? json = JsonNode.Parse(body, documentOptions: new JsonDocumentOptions { AllowDuplicateProperties = false });

            // Writing it finds escapes that are not valid Unicode.
            _ = json?.ToJsonString();
            return json as JsonObject ?? throw OperatorException.Invalid("The body must be a JSON object.");
        }
        catch (Exception error) when (error is JsonException or InvalidOperationException)
        {
            throw OperatorException.Invalid($"The body is not valid JSON: {error.Message}");
        }
    }
}
