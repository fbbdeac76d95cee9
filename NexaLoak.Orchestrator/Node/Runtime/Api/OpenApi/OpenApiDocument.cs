using System.ComponentModel;
using System.Globalization;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;
using NexaLoak.Orchestrator.Api.Access;
using NexaLoak.Orchestrator.Api.Operator;
using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Fleet.Access;

namespace NexaLoak.Orchestrator.Api.OpenApi;

/// <summary>Builds the OpenAPI 3.1 document of one API version from the operation declarations.</summary>
internal static class OpenApiDocument
{
    private const string Problem = "Problem";
    private const string Scheme = "token";

    /// <summary>The document for the routes below <paramref name="prefix"/>.</summary>
    public static JsonObject Of(string prefix, string description, IEnumerable<IRouteDescription> routes)
    {
        var schemas = new SchemaCatalog();
        var paths = new JsonObject();
        foreach (
            IRouteDescription route in routes
                .Where(route => route.Prefix == prefix)
                .OrderBy(route => route.Route.Path, StringComparer.Ordinal)
        )
        {
            (paths[prefix + route.Route.Path] ??= new JsonObject())
                .AsObject()
                .Add(route.Route.Method.ToLowerInvariant(), Describe(route, schemas));
        }

        schemas.Components.Add(Problem, ProblemSchema(prefix, schemas));
        return new JsonObject
        {
            ["openapi"] = "3.1.1",
            ["info"] = new JsonObject
            {
                ["title"] = "NexaLoak",
                ["version"] = prefix.Split('/')[^1],
                ["description"] = description,
            },
            ["servers"] = new JsonArray(new JsonObject { ["url"] = "/" }),
            ["security"] = new JsonArray(new JsonObject { [Scheme] = new JsonArray() }),
            ["paths"] = paths,
            ["components"] = new JsonObject
            {
                ["schemas"] = schemas.Components,
                ["securitySchemes"] = new JsonObject
                {
                    [Scheme] = new JsonObject { ["type"] = "http", ["scheme"] = "bearer" },
                },
            },
        };
    }

    /// <summary>An OpenAPI content map with one media type.</summary>
    public static JsonObject Content(string mediaType, JsonObject schema) => new() { [mediaType] = new JsonObject { ["schema"] = schema } };

    /// <summary>The schema of a scalar.</summary>
    public static JsonObject Scalar(string type) => new() { ["type"] = type };

    private static JsonObject Describe(IRouteDescription route, SchemaCatalog schemas)
    {
        ApiOperation operation = route.Operation;
        bool isPublic = operation.Scope == Scopes.None;
        JsonObject content = operation.MediaType is { } mediaType
            ? Content(mediaType, operation.EventType is { } events ? schemas.OfEvents(events) : Binary())
            : route.Response(schemas);
        var entry = new JsonObject
        {
            ["operationId"] = route.Id,
            ["tags"] = SchemaCatalog.Strings([route.Route.Path.Split('/')[1]]),
            ["summary"] = operation.Summary,
            ["description"] = isPublic ? "Needs no token." : $"Needs the scope {string.Join(" or ", ScopeWords.Of(operation.Scope))}.",
            ["security"] = isPublic
                ? []
                : new JsonArray(new JsonObject { [Scheme] = SchemaCatalog.Strings(ScopeWords.Of(operation.Scope)) }),
            ["parameters"] = new JsonArray([.. route.Parameters.Select(field => Describe(field, route, schemas)), .. Common(operation)]),
            ["responses"] = new JsonObject([Response(route.SuccessStatus, "Success.", content), .. Errors(route)]),
        };
        JsonObject? body = operation.MaxUploadBytes is null
            ? route.Body(schemas)
            : new JsonObject { ["required"] = true, ["content"] = Content("application/octet-stream", Binary()) };
        if (body is not null)
        {
            entry["requestBody"] = body;
        }

        return entry;
    }

    private static JsonObject Describe(JsonPropertyInfo field, IRouteDescription route, SchemaCatalog schemas)
    {
        bool isInPath = route.Route.Parameters.Contains(field.Name);
        string? description = field.Attribute<DescriptionAttribute>()?.Description;
        return Parameter(field.Name, isInPath ? "path" : "query", isInPath || field.IsRequired, schemas.OfParameter(field), description);
    }

    private static JsonObject[] Common(ApiOperation operation) =>
        !operation.IsWrite
            ? []
            :
            [
                Parameter(DryRunFlag.Name, "query", isRequired: false, Scalar("boolean"), "Return what would happen, and change nothing."),
                Parameter(
                    OperatorClient.KeyHeader,
                    "header",
                    isRequired: false,
                    Scalar("string"),
                    "A retry within 24 hours gets the first result."
                ),
            ];

    private static JsonObject Parameter(string name, string place, bool isRequired, JsonObject schema, string? description)
    {
        var parameter = new JsonObject
        {
            ["name"] = name,
            ["in"] = place,
            ["required"] = isRequired,
            ["schema"] = schema,
        };
        if (description is not null)
        {
            parameter["description"] = description;
        }

        return parameter;
    }

    private static IEnumerable<KeyValuePair<string, JsonNode?>> Errors(IRouteDescription route)
    {
        int[] statuses = route.Prefix == ApiV2.Prefix ? [400, 401, 403, 404, 409, 429, 503] : [];
        foreach (int status in statuses)
        {
            string codes = string.Join(", ", ApiError.All.Where(error => error.Status == status).Select(error => error.Code));
            yield return Response(status, $"Codes: {codes}.", Content(ApiProblem.MediaType, SchemaCatalog.Reference(Problem)));
        }

        yield return Response(status: null, "The request failed.", Content(ApiProblem.MediaType, SchemaCatalog.Reference(Problem)));
    }

    private static KeyValuePair<string, JsonNode?> Response(int? status, string description, JsonObject content) =>
        new(
            status?.ToString(CultureInfo.InvariantCulture) ?? "default",
            new JsonObject { ["description"] = description, ["content"] = content }
        );

    private static JsonObject Binary() => new() { ["type"] = "string", ["format"] = "binary" };

    private static JsonObject ProblemSchema(string prefix, SchemaCatalog schemas)
    {
        var fields = new JsonObject
        {
            ["title"] = Scalar("string"),
            ["status"] = Scalar("integer"),
            ["code"] = new JsonObject { ["type"] = "string", ["enum"] = SchemaCatalog.Strings(ApiError.All.Select(error => error.Code)) },
        };
        if (prefix == ApiV2.Prefix)
        {
            (fields["type"], fields["detail"]) = (Scalar("string"), Scalar("string"));
            fields["message"] = schemas.OfResponse(ApiJson.Default.Message);
        }

        return new JsonObject
        {
            ["type"] = "object",
            ["required"] = SchemaCatalog.Strings(fields.Select(one => one.Key)),
            ["properties"] = fields,
        };
    }
}
