using System.Runtime.ExceptionServices;
using System.Threading.Channels;
using NexaLoak.Orchestrator.Api;
using Raft.Core.Node;

namespace NexaLoak.Orchestrator.Features;

/// <summary>
/// A supervised background loop. A run is a series of passes, each started by the <see cref="Trigger"/>. An exception ends the run, never
/// the process: it is logged, the controller is reported as degraded, and a new run starts after a growing delay.
/// </summary>
/// <remarks>
/// What users depend on, such as a child process or a listener, must outlive a run. Keep it in a field, tie it to <see cref="Stopping"/>,
/// and release it in <see cref="ShutDownAsync"/>.
/// </remarks>
internal abstract partial class Controller(TimeProvider time, ILogger logger) : BackgroundService
{
    private static readonly TimeSpan RecoveryPeriod = TimeSpan.FromSeconds(10);

    private readonly Channel<Exception> _taskFailures = Channel.CreateUnbounded<Exception>();

    /// <summary>Its name in the log, the status and the metrics.</summary>
    public string Name => GetType().Name;

    /// <summary>Where it runs. The node's services must register it accordingly.</summary>
    public virtual Placement Placement => Placement.EveryNode;

    /// <summary>Its failures.</summary>
    public ControllerHealth Health { get; } = new(time);

    /// <summary>Whether it has no work left.</summary>
    public bool IsComplete
    {
        get => Volatile.Read(ref field);
        private set => Volatile.Write(ref field, value);
    }

    /// <summary>What starts a pass.</summary>
    protected abstract Trigger Trigger { get; }

    /// <summary>The controller's clock.</summary>
    protected TimeProvider Time { get; } = time;

    /// <summary>Cancelled when the node stops, but not when a run fails.</summary>
    protected CancellationToken Stopping { get; private set; }

    /// <summary>Runs until the node stops or the work is complete.</summary>
    /// <exception cref="OperationCanceledException">It was told to stop.</exception>
    public async Task RunAsync(CancellationToken stoppingToken)
    {
        Stopping = stoppingToken;
        try
        {
            await SuperviseWhereActiveAsync(stoppingToken);
        }
        catch (RaftStoppedException)
        {
            // Raft's own hosted service reports why, and stops the process after a failure.
        }
        finally
        {
            await TryShutDownAsync();
        }
    }

    /// <summary>Supervises a task that no pass awaits: if it throws, the current run is cancelled and fails with that exception.</summary>
    /// <param name="task">The task.</param>
    /// <param name="cancellation">The token that ends the task deliberately.</param>
    /// <returns>Completes, never with an exception, after the task has.</returns>
    public async Task WatchAsync(Task task, CancellationToken cancellation)
    {
        try
        {
            await task;
        }
        catch (OperationCanceledException) when (cancellation.IsCancellationRequested)
        {
            // Ended deliberately.
        }
        catch (Exception error)
        {
            _taskFailures.Writer.TryWrite(error);
        }
    }

    /// <inheritdoc/>
    protected sealed override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        try
        {
            await RunAsync(stoppingToken);
        }
        catch (OperationCanceledException) when (stoppingToken.IsCancellationRequested)
        {
            // The host would take this for a failure unless the whole node is stopping.
        }
    }

    /// <summary>Does one pass.</summary>
    /// <param name="cancellationToken">Cancelled when the run ends, for whatever reason.</param>
    protected abstract Task ReconcileAsync(CancellationToken cancellationToken);

    /// <summary>Resets what must not carry over from the last run.</summary>
    protected virtual void BeginRun() { }

    /// <summary>Waits for the tasks of a run. The run's token is already cancelled.</summary>
    protected virtual Task EndRunAsync() => Task.CompletedTask;

    /// <summary>Releases what outlives a run. Called once, after the last run.</summary>
    protected virtual Task ShutDownAsync() => Task.CompletedTask;

    /// <summary>Makes the current pass the last one. A leader's controller starts again in the next leadership.</summary>
    protected void Complete() => IsComplete = true;

    /// <summary>Calls <see cref="SuperviseAsync"/> for each period in which the controller is active on this node.</summary>
    private protected virtual Task SuperviseWhereActiveAsync(CancellationToken stoppingToken) => SuperviseAsync(stoppingToken);

    /// <summary>The delay before the next run if an exception is part of normal operation; <c>null</c> if it is a failure.</summary>
    private protected virtual TimeSpan? DelayAfterInterruption(Exception error) => null;

    /// <summary>Starts one run after another until the work is complete or the token is cancelled.</summary>
    private protected async Task SuperviseAsync(CancellationToken active)
    {
        IsComplete = false;
        try
        {
            while (await TryRunAsync(active) is { } delay)
            {
                await Task.Delay(delay, Time, active);
            }
        }
        finally
        {
            Health.Deactivate();
        }
    }

    /// <returns>The delay before the next run; <c>null</c> when the work is complete.</returns>
    private async Task<TimeSpan?> TryRunAsync(CancellationToken active)
    {
        try
        {
            await RunOnceAsync(active);
            return null;
        }
        catch (Exception error)
            when (error is not RaftStoppedException && !(error is OperationCanceledException && active.IsCancellationRequested))
        {
            if (DelayAfterInterruption(error) is { } pause)
            {
                Health.ReportTransient(error);
                LogInterrupted(Name, error.Message);
                return pause;
            }

            TimeSpan delay = Health.Fail(error);
            LogFailed(error, Name, delay.TotalSeconds);
            return delay;
        }
    }

    private async Task RunOnceAsync(CancellationToken active)
    {
        ThrowTaskFailures();
        LogStarting(Name);
        using var run = CancellationTokenSource.CreateLinkedTokenSource(active);
        var settled = new TaskCompletionSource();
        Task recovery = RecoverAsync(settled.Task, run.Token);
        Task passes = RunPassesAsync(settled, run.Token);
        Task first = await Task.WhenAny(passes, _taskFailures.Reader.WaitToReadAsync(run.Token).AsTask());
        await run.CancelAsync();
        try
        {
            await passes;
        }
        catch (OperationCanceledException) when (first != passes && !active.IsCancellationRequested)
        {
            ThrowTaskFailures();
            throw;
        }
        finally
        {
            await recovery.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await EndRunAsync();
        }
    }

    // A run has settled once it has completed a pass or has nothing to do. A continuous pass may never complete.
    private async Task RunPassesAsync(TaskCompletionSource settled, CancellationToken run)
    {
        BeginRun();
        Trigger trigger = Trigger;
        using Trigger.Schedule schedule = trigger.Start(Time, isRetry: Health.IsRetrying);
        while (!IsComplete)
        {
            Task due = schedule.WaitAsync(run);
            if (trigger.IsContinuous || !due.IsCompleted)
            {
                settled.TrySetResult();
            }

            await due;
            await ReconcileAsync(run);
            settled.TrySetResult();
            if (Health.TakeReminder() is { } error)
            {
                LogStillDegraded(Name, error.Message);
            }
        }
    }

    private async Task RecoverAsync(Task settled, CancellationToken run)
    {
        if (Health.IsRetrying)
        {
            await settled.WaitAsync(run);
            await Task.Delay(RecoveryPeriod, Time, run);
            Health.Recover();
            LogRecovered(Name);
        }
    }

    private void ThrowTaskFailures()
    {
        List<Exception> errors = [];
        while (_taskFailures.Reader.TryRead(out Exception? error))
        {
            errors.Add(error);
        }

        if (errors.Count > 0)
        {
            ExceptionDispatchInfo.Throw(errors.Count == 1 ? errors[0] : new AggregateException(errors));
        }
    }

    private async Task TryShutDownAsync()
    {
        try
        {
            await ShutDownAsync();
        }
        catch (Exception error)
        {
            LogShutdownFailed(error, Name);
        }
    }

    [LoggerMessage(LogLevel.Debug, "{Controller} started.")]
    private partial void LogStarting(string controller);

    [LoggerMessage(LogLevel.Information, "{Controller} was interrupted: {Reason}")]
    private partial void LogInterrupted(string controller, string reason);

    [LoggerMessage(LogLevel.Error, "{Controller} failed and is degraded; retrying in {Seconds:0.#} s.")]
    private partial void LogFailed(Exception error, string controller, double seconds);

    [LoggerMessage(LogLevel.Warning, "{Controller} is still degraded: {Reason}")]
    private partial void LogStillDegraded(string controller, string reason);

    [LoggerMessage(LogLevel.Information, "{Controller} has recovered.")]
    private partial void LogRecovered(string controller);

    [LoggerMessage(LogLevel.Error, "{Controller} failed to shut down cleanly.")]
    private partial void LogShutdownFailed(Exception error, string controller);
}
