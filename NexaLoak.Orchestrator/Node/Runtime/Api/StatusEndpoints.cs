using Microsoft.AspNetCore.Mvc;
using NexaLoak.Orchestrator.Api.Access;
using NexaLoak.Orchestrator.Api.Pipeline;
using Raft.Core.Node;

namespace NexaLoak.Orchestrator.Api;

/// <summary>The read-only HTTP API of a node.</summary>
internal static class StatusEndpoints
{
    /// <summary>Adds the status operations and the health checks.</summary>
    public static void MapStatus(this IEndpointRouteBuilder routes)
    {
        routes.MapOperations(
            StatusOperations.GetStatus, StatusOperations.ListServers, StatusOperations.GetServer, StatusOperations.ListIncidents,
            StatusOperations.StreamEvents);

        // These say next to nothing, and load balancers ask for them by names of their own.
        routes.MapGet("/healthz", ([FromServices] IRaft raft, [FromServices] DataDisk disk) => Healthz(raft.Status, disk.Danger));
        routes.MapGet("/readyz", ([FromServices] IRaft raft) => Readyz(raft.Status)).ServeAtAdminUrl();
    }

    /// <summary>Whether the process is of any use: what may pass, as a lost leader, is no reason to start it anew.</summary>
    /// <param name="status">The node's view of itself.</param>
    /// <param name="disk">Why the node may soon have to stop; <c>null</c> when there is no reason.</param>
    internal static IResult Healthz(RaftStatus status, string? disk = null) => status is { Failure: null, IsStopped: false }
        ? Answer(disk is null, "ok", disk ?? "")
        : Answer(false, "", $"the Raft node has stopped: {status.Failure?.Message ?? "shutdown was requested"}");

    /// <summary>Whether the node can answer from a state that misses nothing.</summary>
    internal static IResult Readyz(RaftStatus status) => Answer(status.IsReady, "ready", status switch
    {
        { IsStopped: true } or { Failure: not null } => "the Raft node has stopped",
        { IsRemoved: true } => "the cluster has removed this node",
        { IsStateMachineStalled: true } => "the state machine is stalled",
        { Leader.IsNone: true } => "no leader is known",
        _ => $"catching up: index {status.AppliedIndex} of {status.LeaderCommitIndex} is applied",
    });

    private static IResult Answer(bool isGood, string good, string bad)
        => Results.Text(isGood ? good : bad, statusCode: isGood ? StatusCodes.Status200OK : StatusCodes.Status503ServiceUnavailable);
}
