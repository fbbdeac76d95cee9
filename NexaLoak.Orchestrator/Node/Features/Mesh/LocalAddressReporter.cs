using System.Net;
using System.Net.Sockets;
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

    // Of all that a machine has, for containers and tunnels too, the one that its packets to the router carry. Connecting sends nothing over UDP.
    private static string AddressTowards(MeshPeer voter)
    {
        try
        {
            using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp);
            socket.Connect(IPAddress.Parse(voter.Address), MeshAddresses.LinkPort);
            string address = ((IPEndPoint)socket.LocalEndPoint!).Address.ToString();
            return LocalNetworks.Contains(address) ? address : "";
        }
        catch (SocketException)
        {
            // No way leads out just now, so there is no such address.
            return "";
        }
    }

    private bool CanTell(FleetData fleet) => fleet.Mesh.Members.ContainsKey(raft.Id.Value) && CommandKinds.IsAgreed(fleet, Command.KindOneofCase.AnnounceLocalAddress);
}
