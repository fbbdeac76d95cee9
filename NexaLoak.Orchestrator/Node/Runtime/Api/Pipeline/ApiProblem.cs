using System.Text.Json;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Api.Access;
using NexaLoak.Orchestrator.Contracts;

namespace NexaLoak.Orchestrator.Api.Pipeline;

/// <summary>An error response: RFC 9457 problem details in v2, and the released form on other routes.</summary>
internal sealed class ApiProblem(ApiError error, Message detail) : IResult
{
    /// <summary>The media type of problem details.</summary>
    public const string MediaType = "application/problem+json";

    /// <inheritdoc/>
    public Task ExecuteAsync(HttpContext httpContext)
    {
        if (httpContext.GetEndpoint()?.Metadata.GetMetadata<ErrorFormat>() is { } format)
        {
            return format.Render(error, detail.Text).ExecuteAsync(httpContext);
        }

        if (!httpContext.Request.Path.StartsWithSegments(ApiV2.Prefix))
        {
            return new ApiResult(detail.Text, status: error.Status) { Code = error.Code }.ExecuteAsync(httpContext);
        }

        HttpResponse response = httpContext.Response;
        (response.StatusCode, response.ContentType) = (error.Status, MediaType);
        if (error.Status == StatusCodes.Status503ServiceUnavailable)
        {
            response.Headers.RetryAfter = "1";
        }

        var problem = new JsonObject
        {
            ["type"] = $"urn:nexaloak:error:{error.Code}",
            ["title"] = error.Title,
            ["status"] = error.Status,
            ["detail"] = detail.Text,
            ["code"] = error.Code,
            ["message"] = JsonSerializer.SerializeToNode(detail, ApiJson.Default.Message),
        };
        return response.WriteAsync(problem.ToJsonString(), httpContext.RequestAborted);
    }
}
