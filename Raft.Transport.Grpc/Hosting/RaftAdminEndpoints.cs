using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Raft.Core.Groups;
using Raft.Core.Node;
using Raft.Transport.Grpc.Admin;

namespace Raft.Transport.Grpc.Hosting;

/// <summary>The HTTP endpoints with which an operator inspects and changes a cluster.</summary>
public static class RaftAdminEndpoints
{
    /// <summary>
    /// Maps <c>GET status</c>, <c>GET</c> and <c>PATCH members</c>, <c>PUT leader</c>, <c>PUT version</c> and <c>GET backup</c>. Call it on
    /// every node: a node forwards a request that needs the leader through the transport's port.
    /// </summary>
    /// <remarks>
    /// All routes answer 403 until the application states who may call them: with <see cref="RaftHostOptions.AdminToken"/>, or with
    /// <c>RequireAuthorization</c> or <c>AllowAnonymous</c> on the result. With both a token and a policy, a caller must satisfy both. The
    /// fallback authorization policy does not apply.
    /// </remarks>
    /// <param name="endpoints">The application, or a group of its routes.</param>
    /// <param name="prefix">The path before the routes.</param>
    /// <exception cref="InvalidOperationException">The application has no node.</exception>
    public static IEndpointConventionBuilder MapRaftAdmin(this IEndpointRouteBuilder endpoints, string prefix = "/raft")
    {
        ArgumentNullException.ThrowIfNull(endpoints);
        ArgumentNullException.ThrowIfNull(prefix);
        IServiceProvider services = endpoints.ServiceProvider;
        RaftNode node = services.GetService<RaftNode>()
            ?? throw new InvalidOperationException("MapRaftAdmin needs a node: call AddRaft on the services first.");
        RaftHostOptions options = services.GetRequiredService<IOptions<RaftHostOptions>>().Value;
        var cluster = new AdminCluster(
            node,
            services.GetService<RaftGroups>(),
            services.GetService<GrpcRaftTransport>(),
            options,
            services.GetService<TimeProvider>() ?? TimeProvider.System
        );
        var routes = new AdminRoutes(cluster);
        services.GetRequiredService<PeerRoutes>().SetRoutes(routes.MapForPeers);
        return routes.MapForOperators(endpoints, prefix, new AdminAccess(options.AdminToken));
    }
}
