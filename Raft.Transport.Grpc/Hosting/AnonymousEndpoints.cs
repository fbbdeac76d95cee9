using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Builder;

namespace Raft.Transport.Grpc.Hosting;

/// <summary>Authorization of the endpoints that the library adds to an application. Peers and probes do not sign in as users.</summary>
internal static class AnonymousEndpoints
{
    /// <summary>Unlike <c>AllowAnonymous</c>, this keeps a policy that the application has set for the endpoints or their group.</summary>
    public static IEndpointConventionBuilder SkipFallbackPolicy(this IEndpointConventionBuilder endpoints)
    {
        endpoints.Finally(static endpoint =>
        {
            if (!endpoint.Metadata.Any(static item => item is IAuthorizeData or AuthorizationPolicy or IAuthorizationRequirementData))
            {
                endpoint.Metadata.Add(new AllowAnonymousAttribute());
            }
        });
        return endpoints;
    }
}
