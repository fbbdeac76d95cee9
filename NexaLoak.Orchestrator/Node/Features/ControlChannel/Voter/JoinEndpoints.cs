using NexaLoak.Orchestrator.Api.Access;
using NexaLoak.Orchestrator.Fleet.Access;

namespace NexaLoak.Orchestrator.Features.ControlChannel.Voter;

/// <summary>Makes join tokens for an operator.</summary>
internal static class JoinEndpoints
{
    private const int UsualMinutes = 60;

    /// <summary>Adds the route.</summary>
    public static void MapJoining(this IEndpointRouteBuilder routes) => routes.MapCommands(Scopes.Admin).MapPost(
        "/join-token",
        (string? name, string? address, int? minutes, IJoinTokens tokens, CancellationToken cancellation) =>
            tokens.MakeAsync(name ?? "", address ?? "", TimeSpan.FromMinutes(minutes ?? UsualMinutes), secret: null, cancellation)).WithSummary("Makes a token with which servers join.");
}
