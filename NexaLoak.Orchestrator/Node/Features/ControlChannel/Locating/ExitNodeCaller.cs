using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using Raft.Core.Node;

namespace NexaLoak.Orchestrator.Features.ControlChannel.Locating;

/// <summary>While a node that has moved leads, calls the disconnected exit nodes. They learn its address from the call.</summary>
internal sealed class ExitNodeCaller(
    IAddressVerifier verifier,
    IRaft raft,
    FleetState state,
    TimeProvider time,
    ILogger<ExitNodeCaller> logger
) : LeaderController(raft, time, logger)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);

    /// <inheritdoc/>
    protected override Trigger Trigger =>
        Trigger.NowAndEvery(Interval).When(state, fleet => fleet.NodeByRaftId(Raft.Id.Value) is { FormerAddress.Length: > 0 });

    /// <inheritdoc/>
    protected override Task ReconcileAsync(ulong term, CancellationToken lost)
    {
        FleetData fleet = state.View.Fleet;
        IEnumerable<FleetNode> missing = fleet.Nodes.Values.Where(node =>
            !fleet.Membership.Votes(node) && fleet.Server(node) is { IsDisconnected: true, HasPublicAddress: true }
        );
        return Task.WhenAll(missing.Select(node => verifier.AnswersAsync(node, node.Address, lost)));
    }
}
