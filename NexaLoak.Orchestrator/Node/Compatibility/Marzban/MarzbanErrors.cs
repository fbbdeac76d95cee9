using System.Text.Json.Nodes;
using Microsoft.AspNetCore.WebUtilities;
using NexaLoak.Orchestrator.Api.Access;
using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Contracts;

namespace NexaLoak.Orchestrator.Compatibility.Marzban;

/// <summary>Marzban's error responses. Bots compare their texts.</summary>
internal static class MarzbanErrors
{
    private const int Unprocessable = StatusCodes.Status422UnprocessableEntity;

    /// <summary>A validation error. Its code names the field.</summary>
    public static OperatorException Invalid(string field, string message) =>
        new(message) { Error = ApiError.InvalidRequest with { Code = field, Status = Unprocessable } };

    /// <summary>An error for something missing that is not a user.</summary>
    public static OperatorException Missing(string message) => new(message) { Error = ApiError.NotFound with { Code = "missing" } };

    /// <summary>Gives unknown routes and methods a JSON body, because clients decode every response. Needed before routing.</summary>
    public static void UseMarzbanErrors(this IApplicationBuilder app) =>
        app.Use(
            static async (http, next) =>
            {
                await next(http);
                PathString path = http.Request.Path;
                if (
                    http.Response is { HasStarted: false, StatusCode: 404 or 405 }
                    && (path.StartsWithSegments("/api") || path.StartsWithSegments("/sub"))
                    && !path.StartsWithSegments(CommandRoutes.Prefix)
                    && !path.StartsWithSegments(ApiV2.Prefix)
                )
                {
                    await Detail(ReasonPhrases.GetReasonPhrase(http.Response.StatusCode), http.Response.StatusCode).ExecuteAsync(http);
                }
            }
        );

    public static IResult Render(ApiError error, string message)
    {
        JsonNode detail = error switch
        {
            { Status: Unprocessable } => new JsonObject { [error.Code] = message },
            _ when error == ApiError.NotFound => "User not found",
            _ when error == ApiError.AlreadyExists => "User already exists",
            _ when error == ApiError.Unauthorized => "Could not validate credentials",
            _ => (JsonNode)message,
        };

        // To a bot, 409 means that the name is taken.
        bool isOtherConflict = error.Status == ApiError.Conflict.Status && error != ApiError.AlreadyExists;
        return Detail(detail, isOtherConflict ? StatusCodes.Status400BadRequest : error.Status);
    }

    public static IResult RenderLogin(ApiError error, string message) =>
        error == ApiError.Unauthorized ? Detail("Incorrect username or password", error.Status) : Render(error, message);

    private static IResult Detail(JsonNode detail, int status) =>
        Results.Text(new JsonObject { ["detail"] = detail }.ToJsonString(), "application/json", statusCode: status);
}
