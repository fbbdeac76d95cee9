using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Api.Access;
using NexaLoak.Orchestrator.Fleet.Access;

namespace NexaLoak.Orchestrator.Features.ControlChannel.Voter;

/// <summary>What an operator asks about logs.</summary>
internal static class LogEndpoints
{
    /// <summary>Adds the route.</summary>
    public static void MapLogs(this IEndpointRouteBuilder routes) => routes.MapCommands(Scopes.Admin, read: Scopes.Operate).MapGet(
        "/servers/{name}/log",
        async (LogDesk desk, string name, CancellationToken cancellation) =>
        {
            IReadOnlyList<string> lines = await desk.ReadAsync(name, cancellation);
            return new ApiResult(string.Join('\n', lines), () => new JsonArray([.. lines.Select(line => (JsonNode)line)]));
        }).WithSummary("The last lines of a server's log.");
}
