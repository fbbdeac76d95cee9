using System.Security.Cryptography;
using System.Text;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;

namespace Raft.Transport.Grpc.Admin;

/// <summary>Decides whether an operator's request may proceed. ASP.NET Core has applied the endpoint's policy before.</summary>
/// <param name="token">The bearer token that callers must send; <c>null</c> or blank if there is none.</param>
internal sealed class AdminAccess(string? token)
{
    private const string Bearer = "Bearer ";

    private readonly byte[]? _tokenHash = string.IsNullOrWhiteSpace(token) ? null : Hash(token);

    /// <summary>Marks an endpoint for which the application has set a policy, or has allowed anonymous callers.</summary>
    public static void NoteStatedAccess(EndpointBuilder endpoint)
    {
        if (endpoint.Metadata.Any(static item => item is IAuthorizeData or AuthorizationPolicy or IAllowAnonymous))
        {
            endpoint.Metadata.Add(new StatedAccess());
        }
    }

    /// <exception cref="AdminException">The caller is refused.</exception>
    public void Require(HttpContext context)
    {
        if (_tokenHash is null && context.GetEndpoint()?.Metadata.GetMetadata<StatedAccess>() is null)
        {
            throw new AdminException(
                StatusCodes.Status403Forbidden,
                "The admin routes are closed. Set Raft:AdminToken, or call RequireAuthorization on the result of MapRaftAdmin."
            );
        }

        if (_tokenHash is not null && !HasToken(context.Request, _tokenHash))
        {
            context.Response.Headers.WWWAuthenticate = Bearer.TrimEnd();
            throw new AdminException(
                StatusCodes.Status401Unauthorized,
                "The token is missing or wrong. Send the header 'Authorization: Bearer TOKEN' with the value of Raft:AdminToken."
            );
        }
    }

    private static bool HasToken(HttpRequest request, byte[] expected) =>
        request.Headers.Authorization is [{ } header]
        && header.StartsWith(Bearer, StringComparison.OrdinalIgnoreCase)
        && CryptographicOperations.FixedTimeEquals(Hash(header[Bearer.Length..]), expected);

    // A token from a file often ends with a line break.
    private static byte[] Hash(string text) => SHA256.HashData(Encoding.UTF8.GetBytes(text.Trim()));

    private sealed class StatedAccess;
}
