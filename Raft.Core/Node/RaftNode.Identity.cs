using System.ComponentModel.DataAnnotations;
using Microsoft.Extensions.Logging;
using Raft.Core.Membership;
using Raft.Core.Node.Identity;

namespace Raft.Core.Node;

// What the node reports about other histories and lost data.
public sealed partial class RaftNode
{
    /// <summary>Election timeouts for which the status shows a conflict after its last sign.</summary>
    private const int ConflictMemory = 5;

    private readonly IdentityGuard? _identity;
    private (NodeId Peer, bool IsSuperseded, string Text, long Tick)? _conflict;
    private NodeId[] _rejoiningMembers = [];
    private bool _isRejoining;
    private volatile bool _isHalted;

    /// <summary>A former member that comes back does not affect a node that has a leader.</summary>
    private string? IdentityConflict
        => _isHalted ? LostDataRule.Explanation
            : _conflict is { } conflict && (_core.Leader.IsNone || _core.Configuration.Contains(conflict.Peer)) ? conflict.Text : null;

    private IdentityGuard? CreateIdentityGuard()
    {
        if (_storage.StorageId == 0)
        {
            return !_options.WaitForAllFounders ? null : throw new ValidationException(
                $"{nameof(RaftNodeOptions.WaitForAllFounders)} needs a storage with a StorageId: implement it, or turn the option off.");
        }

        ClusterConfiguration founders = _options.WaitForAllFounders ? _options.Configuration : ClusterConfiguration.Empty;
        var own = new OwnIdentity(_core, _storage.StorageId, _storage.Recovered.Identity.Span, founders);

        // A peer retries a connection every second, and a call must still succeed within its five election timeouts.
        long listenTicks = Math.Min(3L * _options.Raft.ElectionTicks, TimeSpan.TicksPerSecond * 3 / _tick.Ticks);
        return new IdentityGuard(_core, own, Send, OnConflict, listenTicks) { MayHalt = _options.GroupMetrics is null };
    }

    private void OnConflict(HistoryConflict conflict)
    {
        if (_identity?.Own.IsHalted == true)
        {
            return;
        }

        // One conflict is shown at a time. One that stops this node takes the place of any other.
        if (_conflict is { } known && (known.IsSuperseded || !conflict.IsSuperseded))
        {
            bool isSame = known.IsSuperseded ? conflict.IsSuperseded : known.Peer == conflict.Peer;
            _conflict = isSame ? known with { Tick = _ticksSeen } : known;
            return;
        }

        _conflict = (conflict.Peer, conflict.IsSuperseded, conflict.ToString(), _ticksSeen);
        _core.Supersede(conflict.IsSuperseded);
        LogConflict(_conflict.Value.Text);
    }

    private void TickIdentity()
    {
        _identity?.Tick();
        if (_identity?.Poll.Tick() == true)
        {
            LogBootstrapped();
        }

        TickFounding();
        if (_identity?.MayNameCluster() == true && TrySettleFirstVersion())
        {
            _identity.Own.Name(Scheduler.NextRandom() | 1);
        }

        if (_ticksSeen - _conflict?.Tick > (long)ConflictMemory * _options.Raft.ElectionTicks)
        {
            _conflict = null;
            _core.Supersede(false);
        }

        if (!_core.DivergentLeader.IsNone)
        {
            ClusterIdentity own = _identity?.Own.Cluster ?? default;
            OnConflict(new HistoryConflict(_core.DivergentLeader, own, own, BootstrappedAgain: NodeId.None));
        }

        NoticeRejoiningMembers();
    }

    private void FollowIdentity()
    {
        _identity?.FollowCore();
        FollowHalt();
        FollowFounding();
        if (_isRejoining == _core.IsRejoining)
        {
            return;
        }

        _isRejoining = _core.IsRejoining;
        PublishView();
        if (_isRejoining)
        {
            LogRejoining();
        }
        else
        {
            LogReadmitted();
        }
    }

    private void FollowHalt()
    {
        if (!_isHalted && (_identity?.Own.IsHalted == true || _options.CatalogNode?._isHalted == true))
        {
            _isHalted = true;
            _core.Halt();
            PublishView();
            if (_options.CatalogNode is null)
            {
                LogConflict(LostDataRule.Explanation);
            }
        }
    }

    private void NoticeRejoiningMembers()
    {
        List<NodeId>? now = null;
        foreach (NodeId member in _core.Configuration.MemberSpan)
        {
            if (_core.IsExcluded(member))
            {
                (now ??= []).Add(member);
            }
        }

        NodeId[] members = now?.ToArray() ?? [];
        if (!members.SequenceEqual(_rejoiningMembers))
        {
            foreach (NodeId member in members.Except(_rejoiningMembers))
            {
                LogMemberRejoins(member);
            }

            _rejoiningMembers = members;
        }
    }

    [LoggerMessage(Level = LogLevel.Information, Message = "No founder has data, so this node bootstraps a new cluster")]
    private partial void LogBootstrapped();

    [LoggerMessage(Level = LogLevel.Error, Message = "{Conflict}")]
    private partial void LogConflict(string conflict);

    [LoggerMessage(Level = LogLevel.Warning, Message = "This node lost data. It does not vote until it has caught up and is readmitted")]
    private partial void LogRejoining();

    [LoggerMessage(Level = LogLevel.Information, Message = "This node has caught up and is readmitted")]
    private partial void LogReadmitted();

    [LoggerMessage(Level = LogLevel.Warning, Message = "Node {Member} lost data. It counts toward no quorum until it has caught up")]
    private partial void LogMemberRejoins(NodeId member);
}
