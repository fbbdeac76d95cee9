using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Configuration;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Membership;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Fleet.Traffic;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Providers.Dns;
using Raft.Core.Node;

namespace NexaLoak.Orchestrator.Features.ControlChannel.Takeovers;

/// <summary>
/// Decides whether this node may use its Raft leadership. An only voter is its own quorum, so Raft never tells it that its standby has
/// taken over. A voter that reaches neither the standby nor the DNS provider cannot find out, and continues. Thread-safe.
/// </summary>
internal sealed partial class TakeoverFence(
    IRaft unfenced,
    FleetState state,
    NodeDescription self,
    Lazy<TakeoverRecord> record,
    TimeProvider time,
    ILogger<TakeoverFence> logger
)
{
    private static readonly TimeSpan Silence = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan MaxRecordAge = TimeSpan.FromSeconds(1);

    private readonly Lock _gate = new();
    private volatile TakeoverClaim? _claim = File.Exists(FileOf(self)) ? TakeoverClaim.Parse(File.ReadAllText(FileOf(self))) : null;
    private volatile bool _hasLooked;
    private Task<long?>? _reading;

    public IRaft Unfenced => unfenced;

    /// <summary>The server that leads in a later epoch than this node's; <c>null</c> if none is known.</summary>
    public TakeoverClaim? Successor => _claim is { } claim && claim.Epoch > TakeoverClaim.EpochOf(unfenced.Status.Term) ? claim : null;

    /// <summary>Whether the node acts as if it had no leader: after a takeover, and from its start until it has looked for one.</summary>
    public bool IsClosed
    {
        get
        {
            if (!_hasLooked && unfenced.Status.IsReady && Rivals.Length == 0)
            {
                _hasLooked = true;
            }

            return Successor is not null || (!_hasLooked && IsOnlyVoter);
        }
    }

    /// <summary>Whether the node is about to elect itself. It knows its <see cref="Rivals"/> only once it has applied its log.</summary>
    public bool IsReplaying => !_hasLooked && IsOnlyVoter && !unfenced.Status.IsReady;

    /// <summary>The servers that may have taken over: those that last ran with the whole state, and that Raft does not hear.</summary>
    public FleetNode[] Rivals
    {
        get
        {
            (RaftStatus status, FleetData fleet) = (unfenced.Status, state.View.Fleet);
            bool isAlone = status.Leader.IsNone
                ? status.Configuration.Voters.Count is 1 or 2
                : status.Leader == status.Id && status.Configuration.Voters.Count == 1;
            return isAlone && Standbys.AreActive(fleet) ? [.. fleet.Nodes.Values.Where(IsRival)] : [];

            bool IsRival(FleetNode node) =>
                node.RaftId != status.Id.Value
                && (fleet.Membership.Votes(node) || node.Profile.Certificate.Length > 0)
                && !SeizedTraffic.IsSeized(fleet, node)
                && !status.Peers.Any(peer => peer.Id.Value == node.RaftId && peer.SinceContact < Silence);
        }
    }

    /// <summary>What this node answers to <see cref="IMemberHistories"/>.</summary>
    public ReadHistoryReply History
    {
        get
        {
            RaftStatus status = unfenced.Status;
            return new ReadHistoryReply
            {
                RaftId = status.Id.Value,
                Term = status.Term,
                HasLeader = status.IsReady && !IsClosed,
                Votes = status.Configuration.IsVoter(status.Id) && Successor is null,
                Members = { status.Configuration.Members.Select(member => member.Value) },
            };
        }
    }

    private bool IsOnlyVoter => unfenced.Status.Configuration.Voters is [var only] && only == unfenced.Id;

    /// <summary>Ends the wait after the start.</summary>
    public void NoteLooked() => _hasLooked = true;

    /// <summary>Keeps the fence closed across restarts, even if DNS cannot be read then.</summary>
    public void Save(TakeoverClaim successor) => PrivateFile.Replace(FileOf(self), successor.ToString());

    /// <summary>Deletes the saved claim, for a node that is about to join the later epoch.</summary>
    public void Clear() => File.Delete(FileOf(self));

    /// <summary>Updates <see cref="Successor"/> from DNS while there are <see cref="Rivals"/>. Callers share a request.</summary>
    public Task ReadRecordAsync(CancellationToken cancellationToken)
    {
        if (Rivals.Length == 0)
        {
            return Task.CompletedTask;
        }

        lock (_gate)
        {
            bool isCurrent =
                _reading is { IsCompleted: false }
                || (
                    _reading is { IsCompletedSuccessfully: true }
                    && _reading.Result is { } readAt
                    && time.GetElapsedTime(readAt) < MaxRecordAge
                );
            _reading = isCurrent ? _reading! : TryReadAsync();
            return _reading.WaitAsync(cancellationToken);
        }
    }

    /// <summary>Takes note of what the takeover record contains.</summary>
    public void Consider(TakeoverClaim? claim)
    {
        if (claim is not null && claim.Epoch >= (_claim?.Epoch ?? 0) && IsMember(claim) && Rivals.Length > 0)
        {
            _claim = claim;
        }
    }

    private static string FileOf(NodeDescription node) => Path.Combine(node.DataDirectory, "superseded");

    /// <returns>When the record was read; <c>null</c> if it was not.</returns>
    private async Task<long?> TryReadAsync()
    {
        try
        {
            foreach (string zone in await record.Value.ListZonesAsync(CancellationToken.None))
            {
                Consider(await record.Value.ReadAsync(zone, CancellationToken.None));
            }

            return time.GetTimestamp();
        }
        catch (DnsException failure)
        {
            // The reconciler reports the provider's failures. They must not stop a voter whose standby is simply down.
            LogNotRead(failure.Message);
            return null;
        }
    }

    // A server that has joined after the takeover is unknown here. One that this node has removed has no say.
    private bool IsMember(TakeoverClaim claim) =>
        state.View.Fleet is var fleet && fleet.NodeByRaftId(claim.RaftId) is { } node
            ? !SeizedTraffic.IsSeized(fleet, node)
            : claim.RaftId > fleet.Membership.HighestId;

    [LoggerMessage(LogLevel.Debug, "The takeover record was not read: {Reason}")]
    private partial void LogNotRead(string reason);
}
