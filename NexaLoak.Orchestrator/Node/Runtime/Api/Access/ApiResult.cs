using System.Text;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Api.Operator;

namespace NexaLoak.Orchestrator.Api.Access;

/// <summary>A v1 response: text or JSON, as the caller asks.</summary>
/// <param name="text">The text.</param>
/// <param name="data">What programs get; by default the text in an object.</param>
/// <param name="status">The status, for a refusal.</param>
internal sealed class ApiResult(string text, Func<JsonNode>? data = null, int status = StatusCodes.Status200OK) : IResult
{
    /// <summary>The stable code of an error.</summary>
    public string? Code { get; init; }

    /// <inheritdoc/>
    public Task ExecuteAsync(HttpContext httpContext)
    {
        bool isGood = status < StatusCodes.Status400BadRequest;
        bool isJson = WantsJson(httpContext);
        httpContext.Response.StatusCode = status;
        httpContext.Response.ContentType = !isJson ? "text/plain; charset=utf-8" : isGood ? "application/json" : "application/problem+json";
        string body = !isJson ? text
            : isGood ? (data?.Invoke() ?? new JsonObject { ["message"] = text }).ToJsonString()
            : new JsonObject { ["title"] = text, ["status"] = status, ["code"] = Code }.ToJsonString();
        return httpContext.Response.WriteAsync(body, Encoding.UTF8, httpContext.RequestAborted);
    }

    // Programs seldom say what they take. Older versions of the command line don't either, and come through the socket.
    public static bool WantsJson(HttpContext context) => context.Request.Headers.Accept.ToString() switch
    {
        _ when context.Request.Query["json"] == "true" => true,
        var accept when accept.Contains("json", StringComparison.OrdinalIgnoreCase) => true,
        var accept when accept.Contains("text/plain", StringComparison.OrdinalIgnoreCase) => false,
        _ => !OperatorSocket.IsOperator(context),
    };
}
