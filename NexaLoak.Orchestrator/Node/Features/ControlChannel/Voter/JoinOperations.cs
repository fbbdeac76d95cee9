using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Fleet.Access;

namespace NexaLoak.Orchestrator.Features.ControlChannel.Voter;

/// <summary>The API for join tokens.</summary>
internal static class JoinOperations
{
    private const int MaxMinutes = 60;
    private static readonly ControlChannelJson Json = new(ContractJson.CreateOptions());

    public static readonly ApiOperation<JoinTokenRequest, JoinTokenResponse> CreateToken = new(
        Json,
        "createJoinToken",
        "POST /join-tokens",
        Scopes.Admin,
        "Create a token with which one server can join.",
        CreateAsync
    )
    {
        Creates = true,
        Credential = "join token",
        WithoutSecrets = token => token with { Token = null, Command = null },
    };

    /// <summary>Adds the route.</summary>
    public static void MapJoining(this IEndpointRouteBuilder routes) => routes.MapOperations(CreateToken);

    private static async Task<JoinTokenResponse> CreateAsync(JoinTokenRequest request, RequestContext context)
    {
        if (request.Minutes is < 1 or > MaxMinutes)
        {
            throw OperatorException.Invalid($"A join token is valid for at most an hour. Specify 1 to {MaxMinutes} minutes.");
        }

        var lifetime = TimeSpan.FromMinutes(request.Minutes ?? MaxMinutes);
        (string name, string address) = (request.Name ?? "", request.Address ?? "");
        string token = await context
            .Get<JoinTokens>()
            .MakeAsync(name, address, lifetime, secret: null, isForEntry: request.Entry ?? false, context.Cancellation);
        return new JoinTokenResponse(
            token,
            name.Length > 0 ? name : null,
            address.Length > 0 ? address : null,
            Timestamp.Of(context.NowUnixMs) + lifetime,
            context.Get<PackageDownload>().CommandFor(token, request.Entry ?? false)
        );
    }
}
