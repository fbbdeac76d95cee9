using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using Raft.Core.Node;

namespace NexaLoak.Orchestrator.Features.ControlChannel.Locating;

/// <summary>
/// While this node leads, tells disconnected Raft members the address that the fleet has moved them to, if they answer there. A member
/// behind NAT that was off during its move cannot detect that address, and Raft does not reach it until it runs there.
/// </summary>
internal sealed class MovedMemberCaller(
    IMemberAddresses members,
    IRaft raft,
    FleetState state,
    TimeProvider time,
    ILogger<MovedMemberCaller> logger
) : LeaderController(raft, time, logger)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);

    /// <inheritdoc/>
    protected override Trigger Trigger => Trigger.Every(Interval).When(state, fleet => Missing(fleet).Any());

    /// <inheritdoc/>
    protected override Task ReconcileAsync(ulong term, CancellationToken lost) =>
        Task.WhenAll(Missing(state.View.Fleet).Select(node => members.TryAssignAsync(node, node.Address, lost)));

    // A new voter may go off before it reports its fleet port. One that was replaced meanwhile still runs as a member, with that port.
    private static IEnumerable<FleetNode> Missing(FleetData fleet) =>
        fleet.Nodes.Values.Where(node =>
            node is { FormerAddress.Length: > 0, Requested: null }
            && (fleet.Membership.Votes(node) || node.Profile.FleetAddress.Length > 0)
            && fleet.Server(node).IsDisconnected
        );
}
