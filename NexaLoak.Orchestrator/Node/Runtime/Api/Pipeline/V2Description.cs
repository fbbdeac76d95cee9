using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;
using NexaLoak.Orchestrator.Api.OpenApi;

namespace NexaLoak.Orchestrator.Api.Pipeline;

/// <summary>Describes an operation's v2 route.</summary>
internal sealed class V2Description(ApiOperation operation) : IRouteDescription
{
    /// <inheritdoc/>
    public string Prefix => ApiV2.Prefix;

    /// <inheritdoc/>
    public ApiOperation Operation => operation;

    /// <inheritdoc/>
    public HttpRoute Route => operation.Route;

    /// <inheritdoc/>
    public string Id => operation.Id;

    /// <inheritdoc/>
    public int SuccessStatus => operation.Creates ? StatusCodes.Status201Created : StatusCodes.Status200OK;

    /// <inheritdoc/>
    public IEnumerable<JsonPropertyInfo> Parameters => operation.RequestType.Fields().Except(BodyFields);

    private JsonPropertyInfo[] BodyFields =>
        [.. operation.RequestType.Fields().Where(one => operation.HasJsonBody && !Route.Parameters.Contains(one.Name))];

    /// <inheritdoc/>
    public JsonObject? Body(SchemaCatalog schemas) =>
        BodyFields is { Length: > 0 } fields
            ? new JsonObject
            {
                ["required"] = fields.Any(field => field.IsRequired),
                ["content"] = OpenApiDocument.Content("application/json", schemas.OfRequest(fields)),
            }
            : null;

    /// <inheritdoc/>
    public JsonObject Response(SchemaCatalog schemas) =>
        OpenApiDocument.Content("application/json", schemas.OfResponse(operation.ResponseType!));
}
