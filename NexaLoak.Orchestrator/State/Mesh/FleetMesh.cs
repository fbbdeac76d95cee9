using System.Collections.Immutable;
using Google.Protobuf;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Mesh;

/// <summary>The private network over all servers.</summary>
internal sealed record FleetMesh
{
    /// <summary>Of a fleet that has never had one.</summary>
    public static FleetMesh None { get; } = new();

    /// <summary>Whether an operator wants it.</summary>
    public bool IsOn { get; init; }

    /// <summary>How it measures and decides.</summary>
    public MeshSettings Settings { get; init; } = new();

    /// <summary>The keys that each two servers share.</summary>
    public MeshKeys Keys { get; init; } = new(ByteString.Empty);

    /// <summary>What the servers tell, by Raft id.</summary>
    public ImmutableSortedDictionary<ulong, MeshMember> Members { get; init; } = ImmutableSortedDictionary<ulong, MeshMember>.Empty;

    /// <summary>The addresses that servers have behind their routers, by Raft id.</summary>
    public ImmutableSortedDictionary<ulong, string> LocalAddresses { get; init; } = ImmutableSortedDictionary<ulong, string>.Empty;

    /// <summary>What an operator says that it costs to go through a server, in microseconds, by Raft id.</summary>
    public ImmutableSortedDictionary<ulong, uint> Costs { get; init; } = ImmutableSortedDictionary<ulong, uint>.Empty;

    /// <summary>What an operator says that links take, in microseconds; 0 stands for any server.</summary>
    public ImmutableSortedDictionary<(ulong From, ulong To), uint> Latencies { get; init; } = ImmutableSortedDictionary<(ulong From, ulong To), uint>.Empty;

    /// <summary>The ways that packets take.</summary>
    public MeshWays Ways { get; init; } = MeshWays.None;

    /// <summary>The other servers, in an extract only: voters find them in the fleet.</summary>
    public ImmutableArray<MeshPeer> Peers { get; init; } = [];

    /// <summary>What it costs to go through a server, in microseconds: by an operator's word, by its own, or what all cost.</summary>
    public uint CostOf(ulong raftId) => Costs.TryGetValue(raftId, out uint cost) ? cost : Members.GetValueOrDefault(raftId)?.OwnCostUs ?? Settings.AdditionalCostUs;

    /// <summary>The same without a server.</summary>
    public FleetMesh Without(ulong raftId) => this with
    {
        Members = Members.Remove(raftId),
        LocalAddresses = LocalAddresses.Remove(raftId),
        Costs = Costs.Remove(raftId),
        Latencies = Latencies.RemoveRange(Latencies.Keys.Where(link => link.From == raftId || link.To == raftId)),
        Ways = Ways.Next(Ways.Detours.Where(detour => detour.From != raftId && detour.To != raftId && detour.Via != raftId)),
    };

    /// <summary>The servers that one has links to.</summary>
    public static ImmutableArray<MeshPeer> PeersOf(FleetData fleet, ulong raftId) => !fleet.Mesh.Peers.IsEmpty ? fleet.Mesh.Peers : !fleet.Mesh.IsOn ? [] :
    [
        .. fleet.Nodes.Values.Where(node =>
            node.RaftId != raftId && fleet.Server(node).RunsEngine && !fleet.Membership.Unconfirmed.Contains(node.Name))
            .OrderBy(node => node.RaftId)
            .Select(node => (Node: node, Member: fleet.Mesh.Members.GetValueOrDefault(node.RaftId, MeshMember.Unknown))).Where(one => !one.Member.Key.IsEmpty).Select(one => Peer(fleet, raftId, one.Node, one.Member)),
    ];

    /// <summary>What a server without a vote gets to know of it: how to reach all others, and the ways of its own packets.</summary>
    public static FleetMesh Extract(FleetData fleet, ulong raftId) => !fleet.Mesh.IsOn ? None : None with
    {
        IsOn = true,
        Settings = fleet.Mesh.Settings,
        Members = None.Members.AddRange(fleet.Mesh.Members.Where(member => member.Key == raftId)),
        LocalAddresses = None.LocalAddresses.AddRange(fleet.Mesh.LocalAddresses.Where(local => local.Key == raftId)),
        Ways = fleet.Mesh.Ways with { Detours = [.. fleet.Mesh.Ways.Detours.Where(detour => detour.From == raftId)] },
        Peers = PeersOf(fleet, raftId),
    };

    /// <summary>What a snapshot holds of it; <c>null</c> for <see cref="None"/>.</summary>
    public MeshRecord? ToRecord() => IsEmpty ? null : new MeshRecord
    {
        IsOn = IsOn,
        Settings = Settings.ToRecord(),
        Secret = Keys.Secret,
        Members = { Members.Select(member => new MeshMemberRecord { RaftId = member.Key, Report = member.Value.ToReport() }) },
        LocalAddresses = { LocalAddresses.Select(local => new MeshLocalAddressRecord { RaftId = local.Key, Address = local.Value }) },
        Costs = { Costs.Select(cost => new MeshCostRecord { RaftId = cost.Key, CostUs = cost.Value }) },
        Latencies = { Latencies.Select(link => new MeshLatencyRecord { From = link.Key.From, To = link.Key.To, LatencyUs = link.Value }) },
        WaysVersion = Ways.Version,
        WaysHash = Ways.Hash,
        Detours = { MeshWays.ToRecords(Ways.Detours) },
        Peers = { Peers.Select(peer => peer.ToRecord()) },
    };

    /// <summary>What <see cref="ToRecord"/> was called on.</summary>
    public static FleetMesh From(MeshRecord? record) => record is null ? None : new FleetMesh
    {
        IsOn = record.IsOn,
        Settings = MeshSettings.From(record.Settings),
        Keys = new MeshKeys(record.Secret),
        Members = None.Members.AddRange(record.Members.Select(member => KeyValuePair.Create(member.RaftId, MeshMember.From(member.Report)))),
        LocalAddresses = None.LocalAddresses.AddRange(record.LocalAddresses.Select(local => KeyValuePair.Create(local.RaftId, local.Address))),
        Costs = None.Costs.AddRange(record.Costs.Select(cost => KeyValuePair.Create(cost.RaftId, cost.CostUs))),
        Latencies = None.Latencies.AddRange(record.Latencies.Select(link => KeyValuePair.Create((link.From, link.To), link.LatencyUs))),
        Ways = new MeshWays(record.WaysVersion, record.WaysHash, [.. record.Detours.Select(detour => new Detour(detour.From, detour.To, detour.Via))]),
        Peers = [.. record.Peers.Select(MeshPeer.From)],
    };

    private bool IsEmpty => !IsOn && Settings == new MeshSettings() && Keys.Secret.IsEmpty && Members.IsEmpty && Costs.IsEmpty && Latencies.IsEmpty && Ways.Version == 0 && Peers.IsEmpty;

    // One voter may see a server by IPv4, and another one by IPv6. Who has only one of both can use only that.
    private static string Seen(FleetData fleet, FleetNode node, bool byIpv6) =>
        fleet.Server(node).HasPublicAddress ? "" : fleet.Nodes.Values.Where(fleet.Membership.Votes)
        .SelectMany(voter => fleet.Mesh.Members.GetValueOrDefault(voter.RaftId, MeshMember.Unknown).Links)
        .FirstOrDefault(link => link.To == node.RaftId && link.Endpoint.Length > 0 && link.Endpoint.StartsWith('[') == byIpv6)?.Endpoint ?? "";

    // In another network the same local address is a stranger's. A server that tells none of its own wants no link there.
    private static bool ShareRouter(FleetData fleet, ulong raftId, FleetNode other) =>
        fleet.Mesh.LocalAddresses.ContainsKey(raftId) && fleet.NodeByRaftId(raftId) is { } self && RouterOf(fleet, self) is { Length: > 0 } router && router == RouterOf(fleet, other);

    private static string RouterOf(FleetData fleet, FleetNode node) => Seen(fleet, node, byIpv6: false).Split(':')[0];

    private static MeshPeer Peer(FleetData fleet, ulong raftId, FleetNode node, MeshMember member) => new()
    {
        RaftId = node.RaftId,
        Name = node.Name,
        Address = node.Address,
        Ipv6 = fleet.Ipv6.GetValueOrDefault(node.Name, ""),
        Endpoint = Seen(fleet, node, byIpv6: false),
        Ipv6Endpoint = Seen(fleet, node, byIpv6: true),
        LocalAddress = fleet.Mesh.LocalAddresses.TryGetValue(node.RaftId, out string? local) && ShareRouter(fleet, raftId, node) ? local : "",
        Key = member.Key,
        SharedKey = fleet.Mesh.Keys.Of(raftId, node.RaftId),
        Votes = fleet.Membership.Votes(node),
    };
}
