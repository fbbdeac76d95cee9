using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Raft.Core.Consensus;
using Raft.Core.Membership;
using Raft.Core.Node;

namespace Raft.Transport.Grpc.Hosting;

/// <summary>Turns Raft's exceptions into HTTP responses.</summary>
public static class LeaderRedirectExtensions
{
    /// <summary>
    /// Handles the exceptions of <see cref="IRaft"/> in later middleware and endpoints. A request that needs the leader is redirected there
    /// (307) if the leader sets <see cref="GrpcTransportOptions.Advertise"/>. Otherwise the status is 503 (not applied, so retry), 504
    /// (outcome unknown), 413 (too large), or 409 (a refused membership change or version).
    /// </summary>
    public static IApplicationBuilder UseLeaderRedirect(this IApplicationBuilder app)
    {
        ArgumentNullException.ThrowIfNull(app);
        return app.Use(async (context, next) =>
        {
            try
            {
                await next(context).ConfigureAwait(false);
            }
            catch (Exception error) when (!context.Response.HasStarted && StatusOf(error) is not null)
            {
                await AnswerAsync(context, error, StatusOf(error)!.Value).ConfigureAwait(false);
            }
        });
    }

    internal static int? StatusOf(Exception error) => error switch
    {
        ProposalDroppedException { Reason: ProposalStatus.TooLarge } => StatusCodes.Status413PayloadTooLarge,
        ProposalDroppedException { Reason: ProposalStatus.UnsupportedVersion } => StatusCodes.Status409Conflict,
        NotLeaderException or ProposalDroppedException or RaftStoppedException => StatusCodes.Status503ServiceUnavailable,
        OutcomeUnknownException => StatusCodes.Status504GatewayTimeout,
        MembershipChangeException => StatusCodes.Status409Conflict,
        _ => null,
    };

    /// <summary>Closes the connection after the response, so that a client with one URL for all nodes can reach another.</summary>
    internal static void DisconnectIfNotReady(HttpContext context)
    {
        if (context.RequestServices.GetService<IRaft>() is not { Status.IsReady: false })
        {
            return;
        }

        if (HttpProtocol.IsHttp11(context.Request.Protocol))
        {
            context.Response.Headers.Connection = "close";
        }
        else
        {
            context.Features.Get<IConnectionLifetimeNotificationFeature>()?.RequestClose();
        }
    }

    private static async Task AnswerAsync(HttpContext context, Exception error, int status)
    {
        context.Response.Clear();
        DisconnectIfNotReady(context);
        if (error is NotLeaderException refusal && AddressOf(context.RequestServices, refusal.Leader) is { } leader)
        {
            context.Response.StatusCode = StatusCodes.Status307TemporaryRedirect;
            PathString pathBase = context.Request.PathBase;
            bool hasPathBase = leader.EndsWith(pathBase.ToUriComponent(), StringComparison.OrdinalIgnoreCase);
            context.Response.Headers.Location = $"{leader}{(hasPathBase ? PathString.Empty : pathBase)}{context.Request.Path}{context.Request.QueryString}";
            return;
        }

        context.Response.StatusCode = status;
        if (status == StatusCodes.Status503ServiceUnavailable)
        {
            context.Response.Headers.RetryAfter = "1";
        }

        context.Response.ContentType = "text/plain; charset=utf-8";
        string advice = error is NotLeaderException other && IsAnotherNode(context.RequestServices, other.Leader)
            ? " To redirect clients, set Raft:Transport:Advertise there to an http or https URL."
            : "";
        await context.Response.WriteAsync(error.Message + advice, context.RequestAborted).ConfigureAwait(false);
    }

    private static bool IsAnotherNode(IServiceProvider services, NodeId leader)
        => !leader.IsNone && leader != services.GetRequiredService<IRaft>().Id;

    private static string? AddressOf(IServiceProvider services, NodeId leader)
        => IsAnotherNode(services, leader)
            && Uri.TryCreate(services.GetService<GrpcRaftTransport>()?.AdvertisedBy(leader), UriKind.Absolute, out Uri? address)
            && (address.Scheme == Uri.UriSchemeHttps || address.Scheme == Uri.UriSchemeHttp)
                ? address.GetLeftPart(UriPartial.Path).TrimEnd('/')
                : null;
}
