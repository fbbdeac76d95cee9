using Microsoft.Extensions.Logging;
using Raft.Core.Consensus;
using Raft.Core.Membership;

namespace Raft.Core.Node;

// A new cluster starts at the highest state machine version that all its founders support. The bootstrap entry cannot hold that version,
// because each founder writes it alone. The leader that gives the cluster its ID has heard from all, so it activates the version first.
public sealed partial class RaftNode
{
    /// <summary>Election timeouts for which a cluster with a leader waits for a missing founder, before it serves with version 1.</summary>
    private const int FounderWaitElections = 2;

    private volatile bool _isFounding;
    private long _foundingTicks;

    /// <summary>This node started without a history, and the cluster's first version is not decided yet. Thread-safe.</summary>
    internal bool IsFounding => _isFounding;

    /// <summary>Readiness and forwarded commands wait, so that the first command is applied with the founders' version.</summary>
    private bool AwaitsFounding => _isFounding && Volatile.Read(ref _foundingTicks) < FounderWaitElections * _options.Raft.ElectionTicks;

    private void BeginFounding() =>
        _isFounding =
            _versions.Supported > 1
            && !_options.Configuration.IsEmpty
            && _storage.Recovered.LastIndex <= 1
            && _identity is { Own.Cluster.IsNone: true };

    private void WarnOfUnsafeStart()
    {
        if (_options is { HasChosenFirstStart: false, Configuration.Members.Count: > 1 } && _identity is not null)
        {
            LogUnsafeStart();
        }
    }

    private void FollowFounding() => _isFounding = _isFounding && _identity!.Own.Cluster.IsNone;

    private void TickFounding()
    {
        if (_isFounding && !_core.Leader.IsNone)
        {
            Volatile.Write(ref _foundingTicks, _foundingTicks + 1);
        }
    }

    /// <summary>For a leader that every member has answered. Returns true once the first version is committed.</summary>
    private bool TrySettleFirstVersion()
    {
        if (!_isFounding)
        {
            return true;
        }

        if (_core.Configuration.StateVersion > 1)
        {
            return _core.IsConfigurationCommitted;
        }

        if (FindCommonVersion() is not { } common)
        {
            return false;
        }

        // A refusal is temporary, and the next tick tries again.
        if (common > 1 && _core.ProposeConfiguration(ConfigurationChange.Activate(common), null, out _) == ConfigurationStatus.Appended)
        {
            LogFirstVersion(common);
        }

        return common == 1;
    }

    /// <returns><c>null</c> unless every member has announced its version within the last election timeout.</returns>
    private int? FindCommonVersion()
    {
        ulong common = (ulong)Math.Min(AnnouncedVersion, _options.MaxFirstVersion?.Invoke() ?? int.MaxValue);
        foreach (NodeId member in _core.Configuration.Members.Where(member => member != Id))
        {
            if (
                !_announced.TryGetValue(member, out (ulong Version, long Tick) last)
                || _ticksSeen - last.Tick > _options.Raft.ElectionTicks
            )
            {
                return null;
            }

            common = Math.Min(common, last.Version);
        }

        return (int)Math.Max(common, 1);
    }

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "If most nodes start without their data, they form a new, empty cluster and serve it. Set Raft:WaitForAllFounders=true "
            + "on all nodes, which is safe in a running cluster"
    )]
    private partial void LogUnsafeStart();

    [LoggerMessage(Level = LogLevel.Information, Message = "The new cluster starts with state machine version {Version}")]
    private partial void LogFirstVersion(int version);
}
