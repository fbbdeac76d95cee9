using System.Runtime.InteropServices;
using System.Text.Json;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Api.Operator;
using NexaLoak.Orchestrator.Contracts;

namespace NexaLoak.Orchestrator.Api.Pipeline;

/// <summary>Serves operations below /api/v2.</summary>
internal static partial class ApiV2
{
    /// <summary>What all its paths begin with.</summary>
    public const string Prefix = "/api/v2";

    /// <summary>Begins the error for an unknown route, also in earlier versions.</summary>
    public const string NoRoute = "No such route on this node.";

    /// <summary>Adds the routes of operations. Their v1 adapters and their OpenAPI entries follow.</summary>
    public static void MapOperations(this IEndpointRouteBuilder routes, params ApiOperation[] operations)
    {
        foreach (ApiOperation operation in operations)
        {
            operation.Map(routes, Prefix, operation.Route, new V2Description(operation), http => ServeAsync(operation, http));
        }
    }

    /// <summary>The metadata of one type on all routes that have been added.</summary>
    public static IEnumerable<T> Mapped<T>(this IEndpointRouteBuilder routes)
        where T : class =>
        routes.DataSources.SelectMany(source => source.Endpoints).Select(endpoint => endpoint.Metadata.GetMetadata<T>()).OfType<T>();

    /// <summary>Turns every failure below /api/v2 into problem details. Needed before routing.</summary>
    public static void UseProblemDetails(this IApplicationBuilder app) =>
        app.Use(
            static async (http, next) =>
            {
                if (!http.Request.Path.StartsWithSegments(Prefix))
                {
                    await next(http);
                }
                else if (await TryAsync(http, next) is { } problem)
                {
                    await problem.ExecuteAsync(http);
                }
            }
        );

    /// <summary>Handles a request, and returns the error that is still to be sent, if any.</summary>
    public static async Task<ApiProblem?> TryAsync(HttpContext http, RequestDelegate next)
    {
        try
        {
            await next(http);
            return http.Response.HasStarted
                ? null
                : http.Response.StatusCode switch
                {
                    StatusCodes.Status404NotFound
                        when OperatorSocket.IsOperator(http) && http.RequestServices.GetService<IVoterReferral>() is { } referral => new(
                        ApiError.NotFound,
                        referral.Message
                    ),
                    StatusCodes.Status404NotFound => new(ApiError.NotFound, $"{NoRoute} A voter lists all at {Prefix}/docs."),
                    StatusCodes.Status405MethodNotAllowed => new(ApiError.MethodNotAllowed, $"Use one of: {http.Response.Headers.Allow}."),
                    _ => null,
                };
        }
        catch (Exception error) when (!http.Response.HasStarted && !http.RequestAborted.IsCancellationRequested)
        {
            switch (error)
            {
                case OperatorException refusal:
                    return new ApiProblem(refusal.Error, refusal.Detail);
                case BadHttpRequestException bad:
                    return new ApiProblem(
                        bad.StatusCode == ApiError.TooLarge.Status ? ApiError.TooLarge : ApiError.InvalidRequest,
                        bad.Message
                    );
                case var _
                    when http.RequestServices.GetRequiredService<IHostApplicationLifetime>().ApplicationStopping.IsCancellationRequested:
                    return new ApiProblem(
                        ApiError.OutcomeUnknown,
                        "The node is stopping. Retry at another voter with the same Idempotency-Key."
                    );
                default:
                    LogFailure(http.RequestServices.GetRequiredService<ILogger<RequestPipeline>>(), http.GetEndpoint()?.DisplayName, error);
                    return new ApiProblem(ApiError.Internal, DescribeFailure(error));
            }
        }
    }

    // A positive HResult is the operating system's error number. The exception's own message would reveal a path.
    private static string DescribeFailure(Exception error) =>
        error is IOException { HResult: > 0 }
            ? $"The node cannot use a file: {Marshal.GetPInvokeErrorMessage(error.HResult)}. "
                + "Its log names the file. Fix the cause, and try again."
            : "The node's log has the cause. Please report it as a bug.";

    private static async Task ServeAsync(ApiOperation operation, HttpContext http)
    {
        JsonObject input = await V2Input.ReadAsync(operation, http.Request);
        object request = RequestBinder.Bind(input, operation.RequestType);
        var context = new RequestContext(http, AuditText.OfInput(operation, input)) { IsCompatibility = false };
        object response = await operation.RunAsync(request, context);
        if (response is IResult stream)
        {
            await stream.ExecuteAsync(http);
            return;
        }

        byte[] body = JsonSerializer.SerializeToUtf8Bytes(response, operation.ResponseType!);
        http.Response.StatusCode = operation.Creates ? StatusCodes.Status201Created : StatusCodes.Status200OK;
        (http.Response.ContentType, http.Response.ContentLength) = ("application/json", body.Length);
        http.Response.Headers.CacheControl = "no-store";
        await http.Response.Body.WriteAsync(body, http.RequestAborted);
    }

    [LoggerMessage(LogLevel.Error, "Request to {Route} failed.")]
    private static partial void LogFailure(ILogger logger, string? route, Exception error);
}
