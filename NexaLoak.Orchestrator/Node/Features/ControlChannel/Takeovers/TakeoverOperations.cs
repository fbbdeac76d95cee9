using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Fleet.Access;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using Raft.Core.Node;

namespace NexaLoak.Orchestrator.Features.ControlChannel.Takeovers;

/// <summary>The API for a takeover.</summary>
internal static class TakeoverOperations
{
    public static readonly ApiOperation<EmptyRequest, TakeoverResponse> TakeOver = new(
        new TakeoverJson(ContractJson.CreateOptions()),
        "takeOver",
        "POST /takeover",
        Scopes.Admin,
        "Make this standby the voter, after the voter was lost.",
        TakeOverAsync
    )
    {
        NeedsNoLeader = true,
    };

    /// <summary>Adds the route.</summary>
    public static void MapTakeover(this IEndpointRouteBuilder routes) => routes.MapOperations(TakeOver);

    private static async Task<TakeoverResponse> TakeOverAsync(EmptyRequest request, RequestContext context)
    {
        TakeoverService takeovers = context.Get<TakeoverService>();
        string voter = await takeovers.CheckAsync(context.Cancellation);
        NodeView view = context.Get<StatusReader>().Look(context.Get<IRaft>().Status);
        if (!context.IsDryRun)
        {
            takeovers.Begin(voter, context.Caller.Name);
        }

        return new TakeoverResponse(view.Name, voter, TakeoverFindings.Loss(context.Fleet, view, voter).Text);
    }
}
