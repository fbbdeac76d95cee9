using System.Net;
using Microsoft.AspNetCore.Server.Kestrel.Core;

namespace NexaLoak.Orchestrator.Api.Access;

/// <summary>
/// The Unix socket on which a voter's site passes on the requests to the admin URL. They come from the Internet, so they reach only the
/// routes that are marked with <see cref="ServeAtAdminUrl"/>, and need a token as usual.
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

    /// <summary>Hides all other routes from the socket. Needed between routing and the gate.</summary>
    public static void UseAdminSocket(this IApplicationBuilder app) =>
        app.Use(
            static (context, next) =>
            {
                if (context.Features.Get<AdminConnection>() is null)
                {
                    return next(context);
                }

                if (context.GetEndpoint()?.Metadata.GetMetadata<Exposed>() is null)
                {
                    context.Response.StatusCode = StatusCodes.Status404NotFound;
                    return Task.CompletedTask;
                }

                context.Request.Scheme = Uri.UriSchemeHttps;
                context.Connection.RemoteIpAddress = IPAddress.Parse(context.Request.Headers[VisitorHeader].ToString());
                return next(context);
            }
        );

    private sealed class AdminConnection;

    private sealed class Exposed;
}
