using System.Net;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Membership.Versions;
using NexaLoak.Orchestrator.Fleet.Mesh;
using NexaLoak.Orchestrator.Protos;
using Raft.Core.Node;

namespace NexaLoak.Orchestrator.Features.Mesh;

/// <summary>Tells the fleet which address this server has behind its router, and again when the router gives it another.</summary>
internal sealed class LocalAddressReporter(
    MeshSite site, IRaft raft, FleetState state, FleetProposer proposer, TimeProvider time, ILogger<LocalAddressReporter> logger)
    : Controller(time, logger)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);

    /// <inheritdoc/>
    protected override Trigger Trigger => Trigger.NowAndEvery(Interval).When(state, CanTell);

    /// <inheritdoc/>
    protected override Task ReconcileAsync(CancellationToken cancellationToken)
    {
        FleetData fleet = state.View.Fleet;
        string now = fleet.NodeByRaftId(raft.Id.Value) is { } node && !fleet.Server(node).HasPublicAddress
            && !site.Settings.SkipsLocalAddress
            && FleetMesh.PeersOf(fleet, raft.Id.Value).FirstOrDefault(peer => peer.Votes) is { } voter ? AddressTowards(voter) : "";
        if (raft.Status.IsReady && now != fleet.Mesh.LocalAddresses.GetValueOrDefault(raft.Id.Value, ""))
        {
            proposer.TryForward(new Command { AnnounceLocalAddress = new AnnounceLocalAddress { Address = now } });
        }

        return Task.CompletedTask;
    }

    // A machine also has addresses for containers and tunnels.
    private static string AddressTowards(MeshPeer voter) =>
        LocalAddresses.SourceFor(IPAddress.Parse(voter.Address))?.ToString() is { } own && LocalNetworks.Contains(own) ? own : "";

    private bool CanTell(FleetData fleet) => fleet.Mesh.Members.ContainsKey(raft.Id.Value) && CommandKinds.IsAgreed(fleet, Command.KindOneofCase.AnnounceLocalAddress);
}
