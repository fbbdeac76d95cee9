using System.Collections.Concurrent;
using System.Net;
using Google.Protobuf;
using Grpc.Core;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Membership.Addresses;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Protos;
using Raft.Core.Membership;
using Raft.Core.Node;
using Raft.Transport.Grpc;

namespace NexaLoak.Orchestrator.Features.ControlChannel.Locating;

/// <summary>
/// Where the Raft members have last answered. Raft's messages go there until its log has caught up. This changes no vote and no entry, so
/// it is safe without a quorum. What others say is only a hint, until the member itself answers there. Thread-safe.
/// </summary>
internal sealed class MemberDirectory(
    OwnPorts ports,
    OwnAddress own,
    ILocalAddresses machine,
    ServerDialer dialer,
    GrpcRaftTransport transport,
    IRaft raft,
    FleetState state
) : IMemberAddresses
{
    private const int MaxHints = 32;

    private readonly ConcurrentDictionary<ulong, FoundMember> _found = new();
    private readonly ConcurrentDictionary<IPEndPoint, bool> _hints = new();

    /// <summary>Whether a member may be somewhere that this node has not tried.</summary>
    public bool HasHints => !_hints.IsEmpty;

    private MemberEndpoints Own =>
        new() { Raft = own.Locate(ports.Raft).ToString(), Fleet = ports.Fleet is { } port ? own.Locate(port).ToString() : "" };

    /// <inheritdoc/>
    public IPEndPoint? MovedTo(NodeId member) =>
        (member == raft.Id ? Own : _found.GetValueOrDefault(member.Value)?.Reply.Own) is { } endpoints && !IsLogged(member.Value, endpoints)
            ? IPEndPoint.Parse(endpoints.Raft)
            : null;

    /// <summary>Calls these fleet ports and all hints, and redirects Raft to the members that answer.</summary>
    public async Task SearchAsync(IEnumerable<IPEndPoint> known, CancellationToken cancellationToken)
    {
        MemberEndpoints self = Own;
        transport.Redirect(raft.Id, $"https://{self.Raft}");
        IPEndPoint[] tried =
        [
            .. known,
            .. _found.Values.Select(member => member.Port),
            .. _hints.Keys.Where(hint => _hints.TryRemove(hint, out _)),
        ];
        FoundMember[] found = await AskAsync(tried);
        IEnumerable<IPEndPoint> referred = found.SelectMany(member => member.Reply.Others).Select(Parse).OfType<IPEndPoint>();
        found = [.. found, .. await AskAsync(referred.Except(tried).Take(MaxHints))];

        // A copy of a server's disk that runs elsewhere must not displace the original.
        foreach (FoundMember member in found.OrderByDescending(one => IsLogged(one.RaftId, one.Reply.Own)).DistinctBy(one => one.RaftId))
        {
            Remember(member);
        }

        Task<FoundMember[]> AskAsync(IEnumerable<IPEndPoint> candidates) =>
            dialer.LocateAllAsync(
                candidates.Where(port => port.ToString() != self.Fleet),
                new LocateRequest { Caller = self },
                cancellationToken
            );
    }

    /// <inheritdoc/>
    public async Task<bool> TryAssignAsync(FleetNode member, string address, CancellationToken cancellationToken)
    {
        IPEndPoint port = FleetEndpoints.At(state.View.Fleet, member, address);
        if (
            await dialer.LocateAsync(
                port,
                new LocateRequest { Caller = Own, AssignedAddress = address },
                member.RaftId,
                cancellationToken
            ) is
            { } found
        )
        {
            Remember(found);
            return true;
        }

        // Some NATs do not let a server reach its own public address. The others see its calls come from there.
        bool isSeenThere =
            member.RaftId == raft.Id.Value
            && !LocalAddresses.Contain(machine.Read(), port.Address)
            && _found.Values.Any(other => other.Reply.CallerAddress == address);
        if (isSeenThere)
        {
            own.Assign(address);
        }

        return isSeenThere;
    }

    /// <summary>Answers another server's search.</summary>
    /// <exception cref="RpcException">The caller assigns an address, and may not.</exception>
    public LocateReply Answer(LocateRequest request, ByteString key, IPAddress from)
    {
        RaftStatus status = raft.Status;
        FleetNode? caller = state.View.Fleet.Nodes.Values.FirstOrDefault(node => node.Profile.Key == key);
        bool isMember = caller is not null && status.Configuration.Contains(new NodeId(caller.RaftId));
        if (request.AssignedAddress.Length > 0)
        {
            own.Assign(
                isMember && FleetRules.IsAddress(request.AssignedAddress)
                    ? request.AssignedAddress
                    : throw new RpcException(new Status(StatusCode.PermissionDenied, "Only voters may assign an address."))
            );
        }

        // A node that is being promoted, or was off for long, does not know the leader's key yet.
        if (
            (isMember || !status.IsReady)
            && _hints.Count < MaxHints
            && Parse(request.Caller?.Fleet ?? "") is { } hint
            && IsNews(caller, hint)
        )
        {
            _hints[hint] = true;
        }

        return new LocateReply
        {
            Own = Own,
            Others = { isMember ? _found.Values.Select(member => member.Port.ToString()) : [] },
            CallerAddress = from.MapToIPv4().ToString(),
        };
    }

    private static IPEndPoint? Parse(string text) => IPEndPoint.TryParse(text, out IPEndPoint? port) && port.Port != 0 ? port : null;

    private bool IsNews(FleetNode? caller, IPEndPoint hint) =>
        !_found.Values.Any(member => member.Port.Equals(hint) && member.RaftId == (caller?.RaftId ?? member.RaftId));

    private bool IsLogged(ulong member, MemberEndpoints endpoints) =>
        raft.Status.Configuration.Addresses.TryGetValue(new NodeId(member), out string? logged)
        && new Uri(logged) == new Uri($"https://{endpoints.Raft}");

    private void Remember(FoundMember member)
    {
        if (member.RaftId != raft.Id.Value && Parse(member.Reply.Own?.Raft ?? "") is { } endpoint)
        {
            _found[member.RaftId] = member;
            transport.Redirect(new NodeId(member.RaftId), $"https://{endpoint}");
        }
    }
}
