using NexaLoak.Orchestrator.Processes;

namespace NexaLoak.Orchestrator.Features.Vpn.Running;

/// <summary>Runs the VPN engine under a <see cref="ProcessSupervisor"/>, from the first request on.</summary>
internal sealed partial class EngineSupervisor(
    VpnSettings settings, IServiceHost host, VpnReporter reporter, TimeProvider time, ILogger<EngineSupervisor> logger,
    SiteSupervisor? site = null, IProgramRunner? runner = null)
    : Controller(time, logger), ISupervisedProgram
{
    private const string Held = "An operator has stopped it.";

    /// <summary>Enough for a slow server to read a config with many users.</summary>
    private static readonly TimeSpan StartupTime = TimeSpan.FromMinutes(1);

    // By then the checks have run again, so their earlier failures do not appear without their cause.
    private static readonly TimeSpan SteadyAfter = TimeSpan.FromSeconds(10);

    private static readonly TimeSpan ListenInterval = TimeSpan.FromSeconds(1);

    private readonly ILogger _logger = logger;
    private readonly TaskCompletionSource _requested = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private TaskCompletionSource _nextRun = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private int _runs;
    private long _startingUntilTicks;
    private bool _isHeld;

    /// <summary>How many times the service was started.</summary>
    public int Runs => Volatile.Read(ref _runs);

    /// <summary>Completes when it is next started.</summary>
    public Task NextRun => Volatile.Read(ref _nextRun).Task;

    /// <summary>Whether a start is under way, or so recent that the service may not answer yet.</summary>
    public bool IsStarting =>
        !Volatile.Read(ref _isHeld) && Time.GetElapsedTime(0).Ticks < Volatile.Read(ref _startingUntilTicks);

    /// <summary>Whether a restart was requested, and the next process does not run yet.</summary>
    public bool IsRestarting => Supervisor.IsBusy;

    /// <inheritdoc/>
    protected override Trigger Trigger => Trigger.Continuous;

    private ProcessSupervisor Supervisor => LazyInitializer.EnsureInitialized(ref field, () =>
        new ProcessSupervisor("The VPN service", this, Health, Time, _logger)
        {
            Delay = new RestartDelay(longest: StartupTime),
            RestartsAfterFailure = settings.Restart,
            ProgramReportsFailedStarts = true,
        });

    /// <inheritdoc/>
    public override void Dispose()
    {
        Supervisor.Dispose();
        base.Dispose();
    }

    /// <inheritdoc cref="ProcessSupervisor.ForgetCrashes"/>
    public void ForgetCrashes() => Supervisor.ForgetCrashes();

    /// <summary>Has the service started, unless it runs already.</summary>
    public void Start()
    {
        if (!_requested.Task.IsCompleted)
        {
            // An adopted engine may have just been started too.
            MarkStarting();
        }

        Supervisor.Wake();
        _requested.TrySetResult();
    }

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
        Supervisor.RestartHung("It stopped accepting connections, so the node restarted it. Check its memory and its limit of open files.");
        _requested.TrySetResult();
    }

    /// <summary>Stops the service if it runs, and starts it.</summary>
    public void Restart() => RequestRestart();

    /// <summary>The same for a new configuration or engine.</summary>
    /// <param name="probation">How long it has to stay up. That counts from its start: the last one may take longer than that to end.</param>
    /// <param name="stopping">Ends the wait.</param>
    /// <param name="listens">If given, the probation also lasts until this holds, within the time for a start.</param>
    /// <returns>How it has ended; <c>null</c> when it has not.</returns>
    public async Task<string?> TryOutAsync(TimeSpan probation, CancellationToken stopping, Func<Task<bool>>? listens = null)
    {
        ForgetCrashes();
        StartRequest request = RequestRestart();
        await request.Handled.Task.WaitAsync(stopping);

        // An operator's stop and start begin the probation again.
        for (TimeSpan rest = probation; rest > TimeSpan.Zero && !request.Failed.Task.IsCompleted; rest = await RestAsync())
        {
            await Task.WhenAny(request.Failed.Task, Task.Delay(rest, Time, stopping));
            stopping.ThrowIfCancellationRequested();
        }

        return request.Failed.Task.IsCompleted ? await request.Failed.Task : null;

        async Task<TimeSpan> RestAsync() =>
            listens is not null && IsStarting && !await listens() ? ListenInterval : probation - Supervisor.RunTime;
    }

    async Task<ProgramState> ISupervisedProgram.InspectAsync(CancellationToken cancellationToken) =>
        Volatile.Read(ref _isHeld) ? ProgramState.Unwanted
        : await host.IsRunningAsync(cancellationToken) ? ProgramState.Current
        : ProgramState.NeedsStart;

    async Task ISupervisedProgram.LaunchAsync(CancellationToken cancellationToken)
    {
        MarkStarting();
        await (site?.PrepareAsync(cancellationToken) ?? Task.CompletedTask);
        await host.StartAsync(cancellationToken);
        Interlocked.Increment(ref _runs);
        Interlocked.Exchange(ref _nextRun, new(TaskCreationOptions.RunContinuationsAsynchronously)).SetResult();
    }

    async Task ISupervisedProgram.KillAsync(CancellationToken cancellationToken)
    {
        await host.StopAsync(cancellationToken);
        reporter.OnStopped(Held);
        reporter.RecentExit = "An operator had stopped it, and it is starting again.";
        LogEnded(Held);
    }

    async Task<string> ISupervisedProgram.WaitForExitAsync(CancellationToken cancellationToken) =>
        await PortOwner.ExplainAsync(await host.WaitForEndAsync(cancellationToken), runner, cancellationToken);

    async Task ISupervisedProgram.OnRunningAsync(CancellationToken cancellationToken)
    {
        reporter.OnRunning();
        LogRunning(host.File);
        if (reporter.RecentExit.Length > 0)
        {
            await Task.Delay(TimeSpan.FromTicks(Math.Max(0, (SteadyAfter - Supervisor.RunTime).Ticks)), Time, cancellationToken);
            reporter.RecentExit = "";
        }
    }

    void ISupervisedProgram.OnStopped(string reason)
    {
        Volatile.Write(ref _startingUntilTicks, 0);
        reporter.OnStopped(reason);
        reporter.RecentExit = reporter.Report.ProcessError;
    }

    void ISupervisedProgram.OnCrashed(string reason) => reporter.OnCrashed(Time.GetUtcNow(), reason);

    /// <inheritdoc/>
    protected override async Task ReconcileAsync(CancellationToken cancellationToken)
    {
        await _requested.Task.WaitAsync(cancellationToken);
        await Supervisor.SuperviseAsync(cancellationToken);
    }

    /// <inheritdoc/>
    protected override Task ShutDownAsync() => host.DisposeAsync().AsTask();

    private void MarkStarting() => Volatile.Write(ref _startingUntilTicks, (Time.GetElapsedTime(0) + StartupTime).Ticks);

    private StartRequest RequestRestart()
    {
        StartRequest request = Supervisor.Request(isRestart: true);
        _requested.TrySetResult();
        return request;
    }

    [LoggerMessage(LogLevel.Information, "The VPN service is running with {File}.")]
    private partial void LogRunning(string file);

    [LoggerMessage(LogLevel.Warning, "The VPN service is not running: {Reason}")]
    private partial void LogEnded(string reason);
}
