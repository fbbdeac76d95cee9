using System.Net;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Api.Access;

/// <summary>
/// The Unix socket on which a voter's site passes on the requests to the admin URL. They come from the Internet, so they reach only the
/// routes that are marked with <see cref="ServeAtAdminUrl"/>, and the dashboard with API v2 if that is enabled. All data needs a token.
/// </summary>
internal static class AdminSocket
{
    /// <summary>The header in which the site names the visitor's address.</summary>
    public const string VisitorHeader = "X-Forwarded-For";

    /// <summary>Its path in a node's data directory.</summary>
    public static string PathIn(string dataDirectory) => Path.Combine(dataDirectory, "admin.sock");

    /// <summary>Listens once the server starts.</summary>
    public static void ListenAdmin(this KestrelServerOptions kestrel, string path) => kestrel.ListenUnixSocket(path, listen => listen.Use(
                next =>
                    connection =>
                    {
                        connection.Features.Set(new AdminConnection());
                        return next(connection);
                    }
            ));

    /// <summary>Makes routes available at the admin URL.</summary>
    public static IEndpointConventionBuilder ServeAtAdminUrl(this IEndpointConventionBuilder routes) => routes.WithMetadata(new Exposed());

    /// <summary>Whether a request came from the admin URL.</summary>
    public static bool HasCarried(HttpContext context) => context.Features.Get<AdminConnection>() is not null;

    /// <summary>Hides all other routes from the socket. Needed between routing and the gate.</summary>
    public static void UseAdminSocket(this IApplicationBuilder app) =>
        app.Use(
            static (context, next) =>
            {
                if (!HasCarried(context))
                {
                    return next(context);
                }

                FleetData fleet = context.RequestServices.GetRequiredService<FleetState>().View.Fleet;
                bool isForDashboard = fleet.Access.Dashboard != DashboardMode.Off && IsForDashboard(context.Request.Path);
                if (!isForDashboard && context.GetEndpoint()?.Metadata.GetMetadata<Exposed>() is null)
                {
                    context.Response.StatusCode = StatusCodes.Status404NotFound;
                    return Task.CompletedTask;
                }

                // Another site may link to the page, as a chat does.
                if (isForDashboard && context.Request.Path != "/" && IsCrossSite(context.Request.Headers, fleet.Names.Admin))
                {
                    return new ApiProblem(ApiError.Forbidden, "Requests from other sites' pages are refused.").ExecuteAsync(context);
                }

                context.Request.Scheme = Uri.UriSchemeHttps;
                context.Connection.RemoteIpAddress = IPAddress.Parse(context.Request.Headers[VisitorHeader].ToString());
                return next(context);
            }
        );

    private static bool IsForDashboard(PathString path) =>
        path == "/" || path.StartsWithSegments("/dashboard") || path.StartsWithSegments(ApiV2.Prefix);

    // Older browsers send only the origin, and programs send neither.
    private static bool IsCrossSite(IHeaderDictionary headers, string name) =>
        headers["Sec-Fetch-Site"].ToString() is { Length: > 0 } site
            ? site is not ("same-origin" or "none")
            : headers.Origin.Count > 0 && !(Uri.TryCreate(headers.Origin, UriKind.Absolute, out Uri? origin) && origin.IdnHost == name);

    private sealed class AdminConnection;

    private sealed class Exposed;
}
