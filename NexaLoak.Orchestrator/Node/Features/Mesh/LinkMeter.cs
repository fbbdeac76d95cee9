using System.Buffers.Binary;
using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Net;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Mesh;
using NexaLoak.Orchestrator.Fleet.Mesh.Routing;
using Raft.Core.Node;

namespace NexaLoak.Orchestrator.Features.Mesh;

/// <summary>Pings every other server over the link to it, and answers the others' pings. No clock but its own counts: half a round trip is what a link takes.</summary>
internal sealed class LinkMeter(IRaft raft, FleetState state, TimeProvider time, ILogger<LinkMeter> logger)
    : Controller(time, logger)
{
    private const byte Ping = 1;
    private const byte Pong = 2;
    private const int Length = 1 + sizeof(ulong);
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(50);
    private readonly ConcurrentDictionary<ulong, MeasuredLink> _links = [];
    private FleetData? _followed;
    private string _trouble = "";
    private MeshPort? _port;
    private Task _receiving = Task.CompletedTask;
    private bool _isOn;

    /// <summary>Why nothing can be measured; empty otherwise.</summary>
    public string Trouble => Volatile.Read(ref _trouble);

    /// <summary>The links that answer, as the fleet is told.</summary>
    public ImmutableArray<MeshLink> Told =>
        [.. _links.OrderBy(link => link.Key).Select(link => (link.Key, link.Value.Told)).Where(link => link.Told < ShortestWays.Unreachable).Select(link => new MeshLink(link.Key, (uint)link.Told, ""))];

    /// <inheritdoc/>
    protected override Trigger Trigger => Trigger.NowAndEvery(Interval).When(state, fleet => fleet.Mesh.IsOn || _isOn);

    /// <summary>Whether a server answers.</summary>
    public bool Reaches(ulong raftId) => _links.TryGetValue(raftId, out MeasuredLink? link) && link.Told < ShortestWays.Unreachable;

    /// <inheritdoc/>
    protected override async Task ReconcileAsync(CancellationToken cancellationToken)
    {
        FleetData fleet = state.View.Fleet;
        _isOn = fleet.Mesh.IsOn;
        if (!_isOn)
        {
            await CloseAsync().ConfigureAwait(false);
            _links.Clear();
            (_followed, _trouble) = (null, "");
            return;
        }

        if (_receiving.IsCompleted)
        {
            await CloseAsync().ConfigureAwait(false);
            MeshPort? port = _port = MeshPort.TryOpen(MeshAddresses.OnLinks(raft.Id.Value), out string trouble);
            Volatile.Write(ref _trouble, trouble);
            if (port is not null)
            {
                _receiving = WatchAsync(port.ReceiveAsync((from, packet) => Take(port, from, packet.Span)), Stopping);
            }
        }

        if (_port is not null)
        {
            Ask(fleet, _port);
        }
    }

    /// <inheritdoc/>
    protected override Task ShutDownAsync() => CloseAsync();

    private Task CloseAsync()
    {
        _port?.Dispose();
        _port = null;
        return _receiving;
    }

    private void Ask(FleetData fleet, MeshPort port)
    {
        if (!ReferenceEquals(fleet, _followed))
        {
            Follow([.. FleetMesh.PeersOf(fleet, raft.Id.Value).Select(peer => peer.RaftId)]);
            _followed = fleet;
        }

        foreach ((ulong peer, MeasuredLink link) in _links)
        {
            link.Judge(fleet.Mesh.Settings);
            if (link.NextPing(fleet.Mesh.Settings) is { } number)
            {
                port.Send(MeshAddresses.OnLinks(peer), Packet(Ping, number));
            }
        }
    }

    private void Follow(HashSet<ulong> peers)
    {
        foreach (ulong gone in _links.Keys.Where(known => !peers.Contains(known)))
        {
            _links.TryRemove(gone, out _);
        }

        foreach (ulong peer in peers)
        {
            _links.GetOrAdd(peer, _ => new MeasuredLink(Time));
        }
    }

    private void Take(MeshPort port, IPAddress from, ReadOnlySpan<byte> packet)
    {
        if (packet.Length != Length || !_links.TryGetValue(MeshAddresses.IdOf(from), out MeasuredLink? link))
        {
            return;
        }

        ulong number = BinaryPrimitives.ReadUInt64BigEndian(packet[1..]);
        if (packet[0] == Ping)
        {
            port.Send(from, Packet(Pong, number));
        }
        else if (packet[0] == Pong)
        {
            link.Take(number, state.View.Fleet.Mesh.Settings);
        }
    }

    private static byte[] Packet(byte kind, ulong number)
    {
        byte[] packet = new byte[Length];
        packet[0] = kind;
        BinaryPrimitives.WriteUInt64BigEndian(packet.AsSpan(1), number);
        return packet;
    }
}
