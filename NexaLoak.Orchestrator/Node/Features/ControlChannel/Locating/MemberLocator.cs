using System.Net;
using NexaLoak.Orchestrator.Features.ControlChannel.Exit;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Membership.Addresses;
using Raft.Core.Membership;
using Raft.Core.Node;

namespace NexaLoak.Orchestrator.Features.ControlChannel.Locating;

/// <summary>Searches for the other Raft members while this one has moved, has no leader, or leads and misses one of them.</summary>
internal sealed class MemberLocator(
    MemberDirectory members,
    MeetingPlace meeting,
    IRaft raft,
    FleetState state,
    TimeProvider time,
    ILogger<MemberLocator> logger
) : Controller(time, logger)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    // Longer than an election, which needs no search.
    private static readonly TimeSpan SearchInterval = TimeSpan.FromSeconds(4);
    private static readonly TimeSpan DnsInterval = TimeSpan.FromSeconds(15);

    private long _searched = time.GetTimestamp();
    private long _resolved = time.GetTimestamp();
    private IPEndPoint? _announced;

    /// <inheritdoc/>
    public override Placement Placement => Placement.Voters;

    /// <inheritdoc/>
    protected override Trigger Trigger => Trigger.Every(Interval);

    /// <inheritdoc/>
    protected override async Task ReconcileAsync(CancellationToken cancellationToken)
    {
        RaftStatus status = raft.Status;
        IPEndPoint? moved = status.Configuration.Contains(status.Id) ? members.MovedTo(status.Id) : null;
        bool hasLeader = status.IsReady && !(status.SinceLeaderContact > SearchInterval);
        bool isSettled = hasLeader && moved is null && status.Peers.All(peer => peer.SinceContact < SearchInterval);
        _resolved = hasLeader ? Time.GetTimestamp() : _resolved;
        _searched = isSettled ? Time.GetTimestamp() : _searched;

        // A server that is being promoted has this node's first address in its configuration, and cannot answer before it is called.
        FleetData fleet = state.View.Fleet;
        bool isAwaited =
            fleet.NodeByRaftId(status.Id.Value) is { FormerAddress.Length: > 0 }
            && status.Peers.Any(peer => peer.SinceContact is null && fleet.NodeByRaftId(peer.Id.Value) is { SummonedUnixMs: not 0 });
        if (members.HasHints || isAwaited || moved?.Equals(_announced) == false || Time.GetElapsedTime(_searched) >= SearchInterval)
        {
            await members.SearchAsync(
                [.. Recorded(fleet, status.Configuration), .. await PublishedAsync(fleet, cancellationToken)],
                cancellationToken
            );
            (_searched, _announced) = (Time.GetTimestamp(), moved);
        }
    }

    // This node's own record is included: after a swap, another member is there.
    private static IEnumerable<IPEndPoint> Recorded(FleetData fleet, ClusterConfiguration configuration) =>
        fleet
            .Nodes.Values.Where(node => configuration.Contains(new NodeId(node.RaftId)))
            .SelectMany(node => FleetEndpoints.Recorded(fleet, node));

    private async Task<IEnumerable<IPEndPoint>> PublishedAsync(FleetData fleet, CancellationToken cancellationToken)
    {
        if (Time.GetElapsedTime(_resolved) < DnsInterval || fleet.Nodes.Values.All(fleet.IsAsFounded))
        {
            return [];
        }

        IReadOnlyList<KnownVoter> voters = await meeting.FindAsync(cancellationToken);
        _resolved = Time.GetTimestamp();
        return voters.Select(voter => voter.Place);
    }
}
