using System.Threading.Channels;
using NexaLoak.Orchestrator.Features.Subscriptions.Site;

namespace NexaLoak.Orchestrator.Features.Vpn.Running;

/// <summary>Starts the service when it is asked to, and again when it has ended.</summary>
internal sealed partial class EngineSupervisor(
    VpnSettings settings, IServiceHost host, VpnReporter reporter, TimeProvider time, ILogger<EngineSupervisor> logger,
    SiteSupervisor? site = null)
    : Controller(time, logger)
{
    private const string Held = "An operator has stopped it.";

    /// <summary>Enough for a slow server to read a config with many users.</summary>
    public static readonly TimeSpan StartupTime = TimeSpan.FromMinutes(1);

    private readonly RestartDelay _delay = new();

    // Whoever asks twice before the service was started gets one start.
    private readonly Channel<bool> _asked = Channel.CreateBounded<bool>(new BoundedChannelOptions(1) { FullMode = BoundedChannelFullMode.DropWrite });

    // Set by whoever asks for a run by a new configuration, and taken by the loop that starts it.
    private ServiceRun? _next;

    // The loop's own: the run that was asked for last, and whether a service that runs is another one.
    private ServiceRun? _run;
    private bool _isStale;

    private int _runs;
    private long _startingUntilTicks;
    private bool _isHeld;
    private bool _wasAsked;

    /// <summary>How many times the service was started.</summary>
    public int Runs => Volatile.Read(ref _runs);

    /// <summary>Whether a start is under way, or so recent that the service may not answer yet.</summary>
    public bool IsStarting =>
        !Volatile.Read(ref _isHeld) && Time.GetElapsedTime(0).Ticks < Volatile.Read(ref _startingUntilTicks);

    /// <inheritdoc/>
    protected override Trigger Trigger => Trigger.Continuous;

    private CrashSeries Crashes => LazyInitializer.EnsureInitialized(ref field, () => new CrashSeries(Health, reporter, Time));

    /// <inheritdoc/>
    public override void Dispose()
    {
        Crashes.Dispose();
        base.Dispose();
    }

    /// <summary>Removes repeated crashes from the status, because their cause may have been fixed.</summary>
    public void ForgetCrashes() => Crashes.Reset();

    /// <summary>Has the service started, unless it runs already.</summary>
    public void Start() => _asked.Writer.TryWrite(true);

    /// <summary>Has the service ended, and started by nobody until that is over.</summary>
    public void Hold(bool isHeld)
    {
        if (Interlocked.Exchange(ref _isHeld, isHeld) != isHeld)
        {
            Start();
        }
    }

    /// <summary>Restarts an engine that does not answer, which counts as a crash.</summary>
    public void RestartHung()
    {
        Crashes.Add("It stopped accepting connections, so the node restarted it. Check its memory and its limit of open files.");
        Restart();
    }

    /// <summary>Stops the service if it runs, and starts it.</summary>
    public void Restart() => AskForRun();

    /// <summary>The same for a new configuration or engine.</summary>
    /// <param name="probation">How long it has to stay up. That counts from its start: the last one may take longer than that to end.</param>
    /// <param name="stopping">Ends the wait.</param>
    /// <returns>How it has ended; <c>null</c> when it has not.</returns>
    public async Task<string?> TryOutAsync(TimeSpan probation, CancellationToken stopping)
    {
        ForgetCrashes();
        ServiceRun run = AskForRun();
        await Task.WhenAny(run.Begun.Task, run.Ended.Task).WaitAsync(stopping);
        await Task.WhenAny(run.Ended.Task, Task.Delay(probation, Time, stopping));
        stopping.ThrowIfCancellationRequested();
        return run.Ended.Task.IsCompleted ? await run.Ended.Task : null;
    }

    /// <inheritdoc/>
    protected override async Task ReconcileAsync(CancellationToken cancellationToken)
    {
        _wasAsked = _wasAsked || await _asked.Reader.WaitToReadAsync(cancellationToken);
        _asked.Reader.TryRead(out _);
        long begun = Time.GetTimestamp();
        string? end = await RunServiceAsync(cancellationToken);
        cancellationToken.ThrowIfCancellationRequested();
        if (end is null)
        {
            _delay.Reset();
            return;
        }

        Volatile.Write(ref _startingUntilTicks, 0);
        reporter.OnStopped(end);
        LogEnded(end);
        _run?.Ended.TrySetResult(end);
        await WaitAsync(_delay.After(Time.GetElapsedTime(begun)), cancellationToken);
    }

    /// <inheritdoc/>
    protected override Task ShutDownAsync() => host.DisposeAsync().AsTask();

    // All who ask before the start share it, so each of them learns what comes of it.
    private ServiceRun AskForRun()
    {
        var fresh = new ServiceRun();
        ServiceRun run = Interlocked.CompareExchange(ref _next, fresh, null) ?? fresh;
        Start();
        return run;
    }

    /// <returns>How the service ended; <c>null</c> when somebody asks for another start first.</returns>
    private async Task<string?> RunServiceAsync(CancellationToken stopping)
    {
        using var round = CancellationTokenSource.CreateLinkedTokenSource(stopping);
        try
        {
            if (Volatile.Read(ref _isHeld))
            {
                await host.StopAsync(stopping);
                reporter.OnStopped(Held);
                LogEnded(Held);

                // Nobody shall wait for a start that only an operator can allow.
                Volatile.Read(ref _next)?.Begun.TrySetResult();
                await _asked.Reader.WaitToReadAsync(stopping);
                return null;
            }

            if (Interlocked.Exchange(ref _next, null) is { } next)
            {
                (_run, _isStale) = (next, true);
            }

            if (_isStale || !await host.IsRunningAsync(stopping))
            {
                Volatile.Write(ref _startingUntilTicks, (Time.GetElapsedTime(0) + StartupTime).Ticks);
                await (site?.PrepareAsync(stopping) ?? Task.CompletedTask);
                await host.StartAsync(stopping);
                Interlocked.Increment(ref _runs);
                _isStale = false;
                _run?.Begun.TrySetResult();
            }

            reporter.OnRunning();
            LogRunning(host.File);
            long started = Time.GetTimestamp();
            Task<string> ended = host.WaitForEndAsync(round.Token);
            Task asked = _asked.Reader.WaitToReadAsync(round.Token).AsTask();
            if (await Task.WhenAny(ended, asked) != ended)
            {
                return null;
            }

            string reason = await ended;
            Crashes.Add(Time.GetElapsedTime(started), reason);
            return reason;
        }
        catch (Exception error) when (error is OperatorException or IOException or UnauthorizedAccessException)
        {
            // What could not be started may have left the last run as it was, with the configuration from before.
            _isStale = true;
            return error.Message;
        }
        catch (Exception error) when (!stopping.IsCancellationRequested)
        {
            // A trial must neither wait for this run nor take it for a success.
            _run?.Ended.TrySetResult($"Supervising the VPN service failed with {error.GetType().Name}; see the log.");
            throw;
        }
        finally
        {
            await round.CancelAsync();
        }
    }

    private async Task WaitAsync(TimeSpan delay, CancellationToken stopping)
    {
        using var round = CancellationTokenSource.CreateLinkedTokenSource(stopping);
        Task asked = _asked.Reader.WaitToReadAsync(round.Token).AsTask();
        await Task.WhenAny(asked, Task.Delay(settings.Restart ? delay : Timeout.InfiniteTimeSpan, Time, round.Token));
        await round.CancelAsync();
    }

    [LoggerMessage(LogLevel.Information, "The VPN service is running with {File}.")]
    private partial void LogRunning(string file);

    [LoggerMessage(LogLevel.Warning, "The VPN service is not running: {Reason}")]
    private partial void LogEnded(string reason);
}
