using Raft.Core.Consensus;

namespace Raft.Core.Node.Leading;

/// <summary>
/// Work that runs only on the leader, such as calls to external systems. It starts when this node becomes the leader, and is cancelled
/// when the node loses leadership. After a failure, the node logs the exception and is degraded, and the work is retried with backoff.
/// </summary>
/// <param name="raft">The node. A test double without a node's status cannot report failures, so they are all fatal.</param>
/// <param name="time">Measures the retry delays; the system clock by default.</param>
/// <remarks>
/// A partitioned leader learns late that it has been replaced, so two nodes can briefly run the work at once. Before a step that must not
/// run twice, call <see cref="IRaft.ReadBarrierAsync"/>, and give the external system the term as a fencing token.
/// </remarks>
public abstract class LeaderWork(IRaft raft, TimeProvider? time = null)
{
    private const int MaxRetrySeconds = 30;

    private static readonly TimeSpan RecoveryPeriod = TimeSpan.FromSeconds(10);

    private static readonly TimeSpan EndTimeout = TimeSpan.FromSeconds(10);

    /// <summary>The last backoff; 0 while the work is healthy.</summary>
    private int _retrySeconds;
    private LeaderWorkMonitor? _monitor;

    /// <summary>The node.</summary>
    protected IRaft Raft { get; } = raft;

    /// <summary>The work's clock.</summary>
    protected TimeProvider Time { get; } = time ?? TimeProvider.System;

    /// <summary>The delay before the work restarts after an interruption (<see cref="IsInterruption"/>).</summary>
    protected virtual TimeSpan Rest => TimeSpan.FromSeconds(1);

    /// <summary>
    /// Runs the work whenever this node leads, and completes when the node has stopped. Rethrows an exception that
    /// <see cref="IsFatal"/> accepts. Do not call it concurrently.
    /// </summary>
    /// <exception cref="OperationCanceledException">The token was cancelled.</exception>
    public async Task RunAsync(CancellationToken stoppingToken)
    {
        _monitor = Raft.Status.WorkMonitor;
        try
        {
            while (true)
            {
                Leadership leadership = await Raft.WaitForLeadershipAsync(Time, stoppingToken).ConfigureAwait(false);
                await LeadOnceAsync(leadership, stoppingToken).ConfigureAwait(false);
            }
        }
        catch (Exception exception) when (IsNodeStop(exception))
        {
            // The node reports its own failure, if it had one.
        }
        finally
        {
            ClearFailure();
        }
    }

    /// <summary>Does the work. After it returns normally, it is not called again in this term.</summary>
    /// <param name="term">The term in which this node leads.</param>
    /// <param name="lost">Cancelled when this node loses leadership or begins to stop. If the work still runs 10 s after
    /// a loss, the node is degraded. The work is not called again until it has ended.</param>
    protected abstract Task LeadAsync(ulong term, CancellationToken lost);

    /// <summary>
    /// Whether an exception is expected. The work then restarts after <see cref="Rest"/>, and no failure is reported. By default, these
    /// are a change of leader, an overload and an unknown outcome.
    /// </summary>
    protected virtual bool IsInterruption(Exception exception)
        => exception is NotLeaderException or OutcomeUnknownException
            or ProposalDroppedException { Reason: not (ProposalStatus.TooLarge or ProposalStatus.UnsupportedVersion) };

    /// <summary>
    /// Whether a failure ends <see cref="RunAsync"/>, which stops a host with exit code 1; false by default. The next leader runs the
    /// same work, so accept only failures that are specific to this node.
    /// </summary>
    protected virtual bool IsFatal(Exception exception) => false;

    /// <summary>Called after an interruption. Does nothing by default.</summary>
    protected virtual void OnInterrupted(Exception exception)
    {
    }

    /// <summary>Called when the leadership of <paramref name="term"/> is lost. Does nothing by default.</summary>
    protected virtual void OnLost(ulong term)
    {
    }

    /// <summary>The work may also call the nodes of other groups. If one of those has stopped, that is an ordinary failure.</summary>
    private bool IsNodeStop(Exception exception) => exception is RaftStoppedException && _monitor?.HasNodeStopped != false;

    private bool IsSurvivable(Exception exception) => _monitor is not null && !IsNodeStop(exception) && !IsFatal(exception);

    private async Task LeadOnceAsync(Leadership leadership, CancellationToken stoppingToken)
    {
        using var either = CancellationTokenSource.CreateLinkedTokenSource(leadership.Lost, stoppingToken);
        try
        {
            TimeSpan never = Timeout.InfiniteTimeSpan;
            ITimer overdue = Time.CreateTimer(_ => _monitor?.OnOverdue(this), state: null, never, never);
            await using var timer = overdue.ConfigureAwait(false);
            using CancellationTokenRegistration watch = leadership.Lost.Register(() => overdue.Change(EndTimeout, never));
            TimeSpan delay = await SuperviseAsync(leadership.Term, either.Token).ConfigureAwait(false);
            await Task.Delay(delay, Time, either.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (leadership.Lost.IsCancellationRequested && !stoppingToken.IsCancellationRequested)
        {
            ClearFailure();
            ReportLoss(leadership.Term);
        }
    }

    /// <returns>The delay before the next attempt.</returns>
    private async Task<TimeSpan> SuperviseAsync(ulong term, CancellationToken lost)
    {
        try
        {
            return await AttemptAsync(term, lost).ConfigureAwait(false);
        }
        catch (Exception exception)
            when (!(exception is OperationCanceledException && lost.IsCancellationRequested) && IsSurvivable(exception))
        {
            _retrySeconds = Math.Clamp(2 * _retrySeconds, 1, MaxRetrySeconds);
            var delay = TimeSpan.FromSeconds(_retrySeconds);
            _monitor!.OnFailed(this, exception, delay);
            return delay;
        }
    }

    private async Task<TimeSpan> AttemptAsync(ulong term, CancellationToken lost)
    {
        try
        {
            await WatchRecoveryAsync(LeadAsync(term, lost)).ConfigureAwait(false);
            return Timeout.InfiniteTimeSpan;
        }
        catch (Exception exception) when (IsInterruption(exception))
        {
            OnInterrupted(exception);
            return Rest;
        }
    }

    /// <summary>Most work never returns, so an attempt that keeps running counts as a recovery too.</summary>
    private async Task WatchRecoveryAsync(Task attempt)
    {
        if (_retrySeconds > 0)
        {
            await attempt.WaitAsync(RecoveryPeriod, Time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (!attempt.IsFaulted && !attempt.IsCanceled)
            {
                _retrySeconds = 0;
                _monitor!.OnRecovered(this);
            }
        }

        await attempt.ConfigureAwait(false);
    }

    private void ReportLoss(ulong term)
    {
        try
        {
            OnLost(term);
        }
        catch (Exception exception) when (IsSurvivable(exception))
        {
            _monitor!.LogFailedToEnd(GetType().Name, exception);
        }
    }

    private void ClearFailure()
    {
        _retrySeconds = 0;
        _monitor?.Clear(this);
    }
}
