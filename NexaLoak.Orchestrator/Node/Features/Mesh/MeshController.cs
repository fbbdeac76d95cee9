using System.Collections.Immutable;
using Google.Protobuf;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Fleet.Mesh;
using NexaLoak.Orchestrator.Protos;
using Raft.Core.Node;

namespace NexaLoak.Orchestrator.Features.Mesh;

/// <summary>Has this server's network be as the fleet's mesh needs it, and tells the fleet of this server's part in it.</summary>
internal sealed partial class MeshController(
    MeshSite site, MeshKey key, LinkMeter meter, MeshMessenger messenger, ArrivalWatch arrivals, PlaceChoice choice,
    SeenPlaces places, NetworkChanges network, IRaft raft, FleetState state, FleetProposer proposer, TimeProvider time,
    ILogger<MeshController> logger)
    : Controller(time, logger)
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(100);

    // For what did not work, and for what may have got lost.
    private static readonly TimeSpan Again = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan Repeat = TimeSpan.FromSeconds(1);

    // A router forgets whom it let out after half a minute or more. Who reads a server's own firewall rules again has often thrown away the mesh's before.
    private static readonly TimeSpan Look = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan FirstLook = TimeSpan.FromSeconds(2);

    private (string Private, string Public)? _keys;
    private MeshWays _ways = MeshWays.None;
    private string? _applied;
    private long _appliedAt;
    private Dictionary<string, string> _seen = [];
    private string _trouble = "";
    private long? _failed;
    private MeshMember? _told;
    private long _toldAt;

    /// <inheritdoc/>
    protected override Trigger Trigger => Trigger.Every(Interval).When(state, fleet => fleet.Mesh.IsOn || key.Exists);

    /// <inheritdoc/>
    protected override async Task ReconcileAsync(CancellationToken cancellationToken)
    {
        FleetData fleet = state.View.Fleet;
        bool isReady = raft.Status.IsReady;

        // After its start a node waits for what the fleet says. Later it can help itself.
        if (fleet.NodeByRaftId(raft.Id.Value) is not { } self || (!isReady && _applied is null))
        {
            return;
        }

        await FollowAsync(fleet, isReady ? OwnWays.Of(fleet, self.RaftId) : OwnWays.Alone(fleet, self.RaftId, meter.Told), cancellationToken).ConfigureAwait(false);
        if (fleet.Mesh.IsOn)
        {
            Report(fleet, self);
        }
    }

    private async Task FollowAsync(FleetData fleet, IEnumerable<Detour> ways, CancellationToken stopping)
    {
        if (_failed is { } failed && Time.GetElapsedTime(failed) < Again)
        {
            return;
        }

        try
        {
            if (!fleet.Mesh.IsOn)
            {
                await network.ApplyAsync(NetworkChanges.Mesh, "", stopping).ConfigureAwait(false);
                key.Delete();
                (_keys, _applied, _ways, _trouble) = (null, null, MeshWays.None, "");
                LogOff();
                return;
            }

            _keys ??= key.Get();
            string wanted = MeshPlan.Of(fleet, raft.Id.Value, _keys.Value.Private, site, ways, peer => choice.Choose(peer, meter.Reaches(peer.RaftId) ? _seen.GetValueOrDefault(peer.Key.ToBase64()) : null));
            if (wanted != _applied || !IsThere() || Time.GetElapsedTime(_appliedAt) >= (SeesRouters(fleet) && !HasSeenAll(fleet) ? FirstLook : Look))
            {
                await network.ApplyAsync(NetworkChanges.Mesh, wanted, stopping).ConfigureAwait(false);
                (_applied, _appliedAt, _seen) = (wanted, Time.GetTimestamp(), places.Read());
            }

            (_ways, _trouble, _failed) = (fleet.Mesh.Ways, "", null);
        }
        catch (OperatorException error)
        {
            if (_trouble != error.Message)
            {
                LogTrouble(error.Message);
            }

            (_applied, _trouble, _failed) = (null, error.Message, Time.GetTimestamp());
        }
    }

    // The program behind the links may have ended, and somebody may have taken them away.
    private bool IsThere() => File.ReadLines("/proc/net/dev").Any(line => line.TrimStart().StartsWith($"nexamesh{raft.Id.Value}:", StringComparison.Ordinal));

    // Voters tell where servers behind routers are, so that those find each other.
    private bool SeesRouters(FleetData fleet) =>
        fleet.NodeByRaftId(raft.Id.Value) is { } self && fleet.Membership.Votes(self) && FleetMesh.PeersOf(fleet, self.RaftId).Any(peer => peer.IsBehindNat);

    // Whoever is there, and was not seen yet, waits to hear where others are.
    private bool HasSeenAll(FleetData fleet) =>
        FleetMesh.PeersOf(fleet, raft.Id.Value).All(peer => !peer.IsBehindNat || _seen.ContainsKey(peer.Key.ToBase64())
            || fleet.NodeByRaftId(peer.RaftId) is not { } node || !fleet.Server(node).IsConnected);

    private ImmutableArray<MeshLink> Links(FleetData fleet)
    {
        Dictionary<string, string> seen = SeesRouters(fleet) ? _seen : [];
        Dictionary<ulong, MeshPeer> peers = FleetMesh.PeersOf(fleet, raft.Id.Value).ToDictionary(peer => peer.RaftId);
        return
        [
            .. meter.Told.Where(link => peers.ContainsKey(link.To))
                .Select(link => peers[link.To] is { IsBehindNat: true } peer ? link with { Endpoint = seen.GetValueOrDefault(peer.Key.ToBase64(), "") } : link),
        ];
    }

    // A report may get lost on its way to the leader: it is repeated until this node's own state shows it.
    private void Report(FleetData fleet, FleetNode self)
    {
        // No way may lead through a server that nothing gets into.
        string shut = arrivals.Judge(!meter.Told.IsEmpty && messenger.Trouble.Length == 0, fleet.Mesh.Settings);
        string trouble = new[] { _trouble, meter.Trouble, messenger.Trouble, shut }.FirstOrDefault(reason => reason.Length > 0, "");
        var now = new MeshMember(
            _keys is { } keys ? ByteString.FromBase64(keys.Public) : ByteString.Empty, shut.Length > 0 ? [] : Links(fleet), _ways.Version, _ways.Hash, FleetRules.ToText(trouble), site.Settings.CostUs);
        if (now != fleet.Mesh.Members.GetValueOrDefault(self.RaftId) && (now != _told || Time.GetElapsedTime(_toldAt) >= Repeat) && proposer.TryForward(new Command { ReportMesh = now.ToReport() }))
        {
            (_told, _toldAt) = (now, Time.GetTimestamp());
        }
    }

    [LoggerMessage(LogLevel.Error, "This server cannot join the mesh: {Trouble}")]
    private partial void LogTrouble(string trouble);

    [LoggerMessage(LogLevel.Information, "The mesh is off. This server's network configuration was restored.")]
    private partial void LogOff();
}
