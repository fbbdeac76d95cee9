using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;
using NexaLoak.Orchestrator.Api.Access;
using NexaLoak.Orchestrator.Api.OpenApi;
using NexaLoak.Orchestrator.Api.Operator;
using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Contracts;

namespace NexaLoak.Orchestrator.Compatibility.ApiV1;

/// <summary>
/// A route of API v1: it takes an operation's request from the URL, and renders the response as text or in its released JSON form.
/// </summary>
internal abstract class V1Route(ApiOperation operation, string route) : IRouteDescription
{
    /// <inheritdoc/>
    public string Prefix => CommandRoutes.Prefix;

    /// <inheritdoc/>
    public ApiOperation Operation => operation;

    /// <inheritdoc/>
    public HttpRoute Route { get; } = HttpRoute.Parse(route);

    /// <inheritdoc/>
    public string Id =>
        Route.Method.ToLowerInvariant() + string.Concat(Route.Path.Split(['/', '-'], StringSplitOptions.RemoveEmptyEntries).Select(IdPart));

    /// <inheritdoc/>
    public int SuccessStatus => StatusCodes.Status200OK;

    /// <summary>The v1 parameters, where they differ from the fields of the operation's request.</summary>
    public V1Query? Query { get; init; }

    /// <summary>The field that receives the request body as text.</summary>
    public string? BodyField { get; init; }

    /// <summary>The type of the released JSON form, for the OpenAPI document.</summary>
    public JsonTypeInfo? JsonType { get; init; }

    /// <summary>The record that the parameters are bound to.</summary>
    public JsonTypeInfo InputType => Query?.Type ?? operation.RequestType;

    /// <inheritdoc/>
    public IEnumerable<JsonPropertyInfo> Parameters =>
        InputType.Fields().Where(one => one.Name != BodyField && one.DeclaringType != typeof(PageRequest));

    /// <summary>Whether the route has a JSON form of its own. Otherwise its JSON is the operation's response plus <c>message</c>.</summary>
    protected abstract bool HasOwnJson { get; }

    /// <inheritdoc/>
    public JsonObject? Body(SchemaCatalog schemas) =>
        BodyField is null ? null : new JsonObject { ["content"] = OpenApiDocument.Content("text/plain", OpenApiDocument.Scalar("string")) };

    /// <inheritdoc/>
    public JsonObject Response(SchemaCatalog schemas)
    {
        JsonObject json =
            JsonType is not null ? schemas.OfResponse(JsonType)
            : HasOwnJson ? []
            : WithMessage(schemas);
        JsonObject content = OpenApiDocument.Content("application/json", json);
        content["text/plain"] = new JsonObject { ["schema"] = OpenApiDocument.Scalar("string") };
        return content;
    }

    /// <summary>A client's request, from a record of <see cref="InputType"/>.</summary>
    public HttpRequestMessage CreateRequest(object input, bool isDryRun)
    {
        JsonObject fields = OperationMessages.FieldsOf(input, InputType);
        StringContent? body = BodyField is null ? null : new($"{fields[BodyField]}");
        fields.Remove(BodyField ?? "");
        HttpRequestMessage request = OperationMessages.CreateRequest(Prefix, Route, fields, hasJsonBody: false, isDryRun);
        request.Content = body;
        return request;
    }

    /// <summary>Handles a request.</summary>
    public virtual async Task ServeAsync(HttpContext http)
    {
        object? input = null;
        IResult result;
        try
        {
            input = await V1Input.ReadAsync(this, http.Request);
            var context = new RequestContext(http);
            object response = await operation.RunAsync(Query is null ? input : Query.ToRequest(input), context);
            result = response as IResult ?? Render(response, context);
        }
        catch (OperatorException refusal)
        {
            // In v1 every error of an operation is 409, unless it concerns the caller's rights.
            bool keepsStatus = input is null || refusal.Error == ApiError.Forbidden || refusal.Error == ApiError.Unauthorized;
            result = new ApiProblem(
                keepsStatus ? refusal.Error : refusal.Error with { Status = ApiError.Conflict.Status },
                refusal.Message
            );
        }

        await result.ExecuteAsync(http);
    }

    /// <summary>Renders the operation's response.</summary>
    protected abstract IResult Render(object response, RequestContext context);

    /// <summary>The default JSON form.</summary>
    protected JsonNode FieldsOf(object response, string message)
    {
        JsonObject fields = JsonSerializer.SerializeToNode(response, operation.ResponseType!)!.AsObject();
        fields.Insert(0, "message", message);
        return fields;
    }

    private static string IdPart(string segment) =>
        segment[0] == '{' ? $"By{IdPart(segment[1..^1])}" : char.ToUpperInvariant(segment[0]) + segment[1..];

    private JsonObject WithMessage(SchemaCatalog schemas)
    {
        JsonObject schema = schemas.OfResponse(operation.ResponseType!.Fields());
        schema["properties"]!["message"] = OpenApiDocument.Scalar("string");
        return schema;
    }
}
