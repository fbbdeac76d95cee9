using Microsoft.AspNetCore.Mvc.ApiExplorer;
using Microsoft.AspNetCore.OpenApi;
using Microsoft.OpenApi;

namespace NexaLoak.Orchestrator.Api.Access;

/// <summary>Adds to the OpenAPI document what a handler's signature does not show: an ID, the JSON response and the errors.</summary>
internal sealed class OperationDescriber : IOpenApiOperationTransformer
{
    /// <inheritdoc/>
    public Task TransformAsync(OpenApiOperation operation, OpenApiOperationTransformerContext context, CancellationToken cancellationToken)
    {
        ApiDescription route = context.Description;
        string path = route.RelativePath![CommandRoutes.Prefix.Length..].TrimEnd('/');
        operation.OperationId = route.HttpMethod!.ToLowerInvariant() + string.Concat(path.Split('/', '-').Select(IdPart));
        operation.Responses ??= [];
        bool isMessage = route.SupportedResponseTypes.Any(response => response.Type == typeof(string));
        if ((isMessage ? ResponseSchemas.Message() : ResponseSchemas.Of(path)) is { } schema)
        {
            operation.Responses["200"] = Response("OK", "application/json", schema);
        }

        operation.Responses["default"] = Response("The request was refused.", "application/problem+json", ResponseSchemas.Problem());
        return Task.CompletedTask;
    }

    private static string IdPart(string segment) =>
        segment[0] == '{' ? $"By{IdPart(segment[1..^1].Split(':')[0])}" : char.ToUpperInvariant(segment[0]) + segment[1..];

    private static OpenApiResponse Response(string description, string mediaType, OpenApiSchema schema) => new()
    {
        Description = description,
        Content = new Dictionary<string, OpenApiMediaType>
        {
            [mediaType] = new() { Schema = schema },
            ["text/plain"] = new() { Schema = new OpenApiSchema { Type = JsonSchemaType.String } },
        },
    };
}
