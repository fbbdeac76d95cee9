using Raft.Core.Consensus;

namespace Raft.Core.Node;

/// <summary>
/// Decides when a busy leader may defer redundant messages. A commit or a read starts an interval, and everything that is
/// still deferred goes out when the interval ends. Used by the node's loop.
/// </summary>
/// <param name="time">Times the interval.</param>
/// <param name="wakeLoop">Called when an interval ends.</param>
internal sealed class MessageCoalescer(TimeProvider time, Action wakeLoop) : IDisposable
{
    public static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(10);

    private ITimer? _timer;
    private (ulong Commit, ulong Read) _seen;
    private volatile bool _isRunning;

    /// <summary>Called once per turn, before the core sends.</summary>
    public void Update(RaftCore core)
    {
        (ulong, ulong) progress = (core.CommitIndex, core.NewestRead);
        core.IsDeferring = _isRunning;
        if (!core.IsDeferring && core.Role == Role.Leader && progress != _seen)
        {
            _isRunning = true;
            _timer ??= time.CreateTimer(_ => EndInterval(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
            _timer.Change(Interval, Timeout.InfiniteTimeSpan);
        }

        _seen = progress;
    }

    public void Dispose() => _timer?.Dispose();

    private void EndInterval()
    {
        _isRunning = false;
        wakeLoop();
    }
}
