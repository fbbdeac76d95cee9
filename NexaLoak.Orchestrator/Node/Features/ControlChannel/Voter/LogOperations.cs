using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Fleet.Access;

namespace NexaLoak.Orchestrator.Features.ControlChannel.Voter;

/// <summary>The API for servers' logs.</summary>
internal static class LogOperations
{
    private static readonly ControlChannelJson Json = new(ContractJson.CreateOptions());

    public static readonly ApiOperation<NameRequest, ServerLogResponse> Get = new(
        Json,
        "getServerLog",
        "GET /servers/{name}/log",
        Scopes.Operate,
        "Show the last lines of a server's log.",
        ReadAsync
    );

    /// <summary>Adds the route.</summary>
    public static void MapLogs(this IEndpointRouteBuilder routes) => routes.MapOperations(Get);

    private static async Task<ServerLogResponse> ReadAsync(NameRequest request, RequestContext context) =>
        new(request.Name, await context.Get<LogService>().ReadAsync(request.Name, context.Cancellation));
}
