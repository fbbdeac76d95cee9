using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Raft.Core.Groups;
using Raft.Core.Node;
using Raft.Transport.Grpc.Peers;

namespace Raft.Transport.Grpc.Hosting;

/// <summary>Liveness and readiness endpoints for a container orchestrator.</summary>
public static class RaftProbeEndpoints
{
    /// <summary>Maps <c>GET /livez</c> and <c>GET /readyz</c>. Each answers 200 or 503, with the reason as plain text.</summary>
    /// <remarks>
    /// Liveness fails only when the node has stopped. Readiness passes when the node has caught up with a leader
    /// (<see cref="RaftStatus.IsReady"/>), and so have its groups (<see cref="RaftGroups.GetReadiness"/>). Without a leader, it passes only
    /// while a peer with a higher ID has no DNS record: a StatefulSet with ordered startup creates that pod only after this one is ready.
    /// The application's fallback authorization policy does not apply; call <c>RequireAuthorization</c> to protect the probes.
    /// </remarks>
    /// <exception cref="InvalidOperationException">The application has no node.</exception>
    public static IEndpointConventionBuilder MapRaftProbes(this IEndpointRouteBuilder endpoints)
    {
        ArgumentNullException.ThrowIfNull(endpoints);
        IServiceProvider services = endpoints.ServiceProvider;
        IRaft raft = services.GetService<IRaft>()
            ?? throw new InvalidOperationException("MapRaftProbes needs a node: call AddRaft on the services first.");
        var probes = new RaftProbes(
            services.GetRequiredService<IOptions<RaftHostOptions>>().Value.Peers(),
            NameLookup.ResolveAsync,
            services.GetService<RaftGroups>()
        );
        RouteGroupBuilder group = endpoints.MapGroup("");
        group.MapGet("/livez", context => AnswerAsync(context, RaftProbes.Liveness(raft.Status)));
        group.MapGet("/readyz", async context =>
        {
            (bool, string) readiness = await probes.ReadinessAsync(raft.Status, context.RequestAborted).ConfigureAwait(false);
            await AnswerAsync(context, readiness).ConfigureAwait(false);
        });
        return group.SkipFallbackPolicy();
    }

    private static Task AnswerAsync(HttpContext context, (bool Passes, string Reason) result)
    {
        context.Response.StatusCode = result.Passes ? StatusCodes.Status200OK : StatusCodes.Status503ServiceUnavailable;
        context.Response.ContentType = "text/plain; charset=utf-8";
        context.Response.Headers.CacheControl = "no-store";
        return context.Response.WriteAsync($"{result.Reason}\n", context.RequestAborted);
    }
}
