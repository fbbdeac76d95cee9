using Raft.Core.Log;
using Raft.Core.Storage;

namespace Raft.Core.Membership;

/// <summary>
/// The configurations in a log, by entry index: the newest one known to be committed, and all later ones. The last one is in effect,
/// committed or not. If it is truncated, the previous one takes effect again.
/// </summary>
internal sealed class ConfigurationHistory
{
    private readonly List<Point> _points = [];
    private readonly HashSet<NodeId> _former = [];

    /// <param name="initial">The configuration to use if neither the log nor a snapshot has one.</param>
    /// <param name="recovered">What the storage held.</param>
    /// <param name="commit">Highest index known to be committed.</param>
    /// <exception cref="StorageCorruptedException">An entry is not a valid configuration.</exception>
    public ConfigurationHistory(ClusterConfiguration initial, RecoveredState recovered, ulong commit)
    {
        _points.Add(recovered.Snapshot is { } snapshot ? new Point(snapshot.ConfigurationIndex, snapshot.Configuration) : new Point(0, initial));
        foreach (Entry entry in recovered.Configurations)
        {
            ClusterConfiguration configuration = DecodeStored(entry);
            if (entry.Index > CurrentIndex)
            {
                Append(entry.Index, configuration);
            }
            else
            {
                _former.UnionWith(configuration.Members);
            }
        }

        CommitTo(commit);
    }

    /// <summary>The configuration in force.</summary>
    public ClusterConfiguration Current => _points[^1].Configuration;

    /// <summary>Index of its entry; 0 when it came from no entry.</summary>
    public ulong CurrentIndex => _points[^1].Index;

    /// <summary>The newest configuration known to be committed.</summary>
    public ClusterConfiguration Committed => _points[0].Configuration;

    public ulong CommittedIndex => _points[0].Index;

    /// <summary>True when the configuration in force is known to be committed.</summary>
    public bool IsCommitted => _points.Count == 1;

    /// <summary>True if the node was in a committed configuration, but is in neither the newest committed one nor a later one.</summary>
    public bool HasLeft(NodeId id) => _former.Contains(id) && !_points.Exists(point => point.Configuration.Contains(id));

    /// <summary>
    /// True if the node is a full voter in the current configuration, or in one that may still be the newest committed one.
    /// </summary>
    public bool MayStillBeFullVoter(NodeId id)
    {
        foreach (Point point in _points)
        {
            if (point.Configuration.IsFullVoter(id))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>The configuration in force, or the one before it if a change that may not be committed has dropped the node.</summary>
    public ClusterConfiguration NewestWith(NodeId id)
        => _points.FindLast(point => point.Configuration.IsVoter(id)).Configuration
            ?? _points.FindLast(point => point.Configuration.Contains(id)).Configuration
            ?? Current;

    public void Append(ulong index, ClusterConfiguration configuration)
    {
        RaftInvariantException.Require(index > CurrentIndex, "configurations ascend along the log");
        _points.Add(new Point(index, configuration));
    }

    /// <summary>Removes the configurations at and after <paramref name="index"/>.</summary>
    public void TruncateFrom(ulong index)
    {
        while (CurrentIndex >= index)
        {
            RaftInvariantException.Require(!IsCommitted, "a committed configuration is never truncated");
            _points.RemoveAt(_points.Count - 1);
        }
    }

    /// <summary>
    /// Records that everything up to <paramref name="index"/> is committed, so earlier configurations cannot take effect again.
    /// </summary>
    public void CommitTo(ulong index)
    {
        int superseded = 0;
        while (superseded + 1 < _points.Count && _points[superseded + 1].Index <= index)
        {
            _former.UnionWith(_points[superseded].Configuration.Members);
            superseded++;
        }

        _points.RemoveRange(0, superseded);
    }

    /// <summary>Resets the history after a snapshot with this configuration has replaced the log.</summary>
    public void Reset(ClusterConfiguration configuration, ulong index)
    {
        _former.UnionWith(Committed.Members);
        _points.Clear();
        _points.Add(new Point(index, configuration));
    }

    private static ClusterConfiguration DecodeStored(in Entry entry)
    {
        try
        {
            return ConfigurationCodec.Decode(entry.Payload.Span);
        }
        catch (FormatException error)
        {
            throw new StorageCorruptedException($"Entry {entry.Id} is not a valid configuration. Replace this node, with a new ID.", error);
        }
    }

    private readonly record struct Point(ulong Index, ClusterConfiguration Configuration);
}
