namespace Raft.Core.Node;

/// <summary>The thresholds of <see cref="RaftHealth.Evaluate"/>.</summary>
public sealed record RaftHealthLimits
{
    /// <summary>How long a node may hear nothing from a leader, or a leader from a voter; a few election timeouts.</summary>
    public TimeSpan MaxLeaderSilence { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>The maximum number of committed entries by which the state machine may lag.</summary>
    public ulong MaxApplyLag { get; init; } = 10_000;
}
