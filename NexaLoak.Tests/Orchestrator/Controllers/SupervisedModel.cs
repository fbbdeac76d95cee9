using Microsoft.Extensions.Logging.Abstractions;
using NexaLoak.Orchestrator;
using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Processes;

namespace NexaLoak.Tests.Orchestrator.Controllers;

/// <summary>A program without a process, under the production supervisor on a manual clock.</summary>
internal sealed class SupervisedModel : ISupervisedProgram, IAsyncDisposable
{
    private readonly CancellationTokenSource _stop = new();
    private readonly Task _loop;
    private volatile TaskCompletionSource<string>? _exit;
    private int _launches;
    private int _runs;
    private int _probes;
    private int _stops;

    public SupervisedModel(bool isRunning = false, bool reportsFailedStarts = false)
    {
        _exit = isRunning ? new() : null;
        Health = new ControllerHealth(Time);
        Supervisor = new ProcessSupervisor("The model", this, Health, Time, NullLogger.Instance)
        {
            ProgramReportsFailedStarts = reportsFailedStarts,
        };
        _loop = Task.Run(async () =>
        {
            while (true)
            {
                await Supervisor.SuperviseAsync(_stop.Token);
            }
        });
    }

    public ManualTimeProvider Time { get; } = new();

    public ControllerHealth Health { get; }

    public ProcessSupervisor Supervisor { get; }

    public bool IsWanted { get; set; } = true;

    public bool CanStart { get; set; } = true;

    /// <summary>What probes wait for, until the next start.</summary>
    public Task Answer { get; set; } = Task.CompletedTask;

    /// <summary>The share of a core that it wants; <c>null</c> if the kernel does not say.</summary>
    public double? Load { get; init; }

    public bool IsRunning => _exit is { Task.IsCompleted: false };

    public int Launches => Volatile.Read(ref _launches);

    /// <summary>How often the supervisor has found it running.</summary>
    public int Runs => Volatile.Read(ref _runs);

    public int Probes => Volatile.Read(ref _probes);

    public int Stops => Volatile.Read(ref _stops);

    public Func<CancellationToken, Task> Probe =>
        token =>
        {
            Interlocked.Increment(ref _probes);
            return Answer.WaitAsync(token);
        };

    public CpuTime ReadCpuTime() => Load is { } load ? new(TimeSpan.FromSeconds(1), Time.GetElapsedTime(0) * load, default) : default;

    public void Crash(string reason = "It was killed.") => _exit?.TrySetResult(reason);

    public Task<ProgramState> InspectAsync(CancellationToken cancellationToken) =>
        Task.FromResult(
            !IsWanted ? ProgramState.Unwanted
            : IsRunning ? ProgramState.Current
            : ProgramState.NeedsStart
        );

    public Task LaunchAsync(CancellationToken cancellationToken)
    {
        _exit = CanStart ? new() : throw new OperatorException("The disk is full.");
        Answer = Task.CompletedTask;
        Interlocked.Increment(ref _launches);
        return Task.CompletedTask;
    }

    public Task KillAsync(CancellationToken cancellationToken)
    {
        Crash();
        return Task.CompletedTask;
    }

    public Task<string> WaitForExitAsync(CancellationToken cancellationToken) => _exit!.Task.WaitAsync(cancellationToken);

    public Task OnRunningAsync(CancellationToken cancellationToken) => Task.FromResult(Interlocked.Increment(ref _runs));

    public void OnStopped(string reason) => Interlocked.Increment(ref _stops);

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _loop.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        Supervisor.Dispose();
        _stop.Dispose();
        if (_loop.IsFaulted)
        {
            await _loop;
        }
    }
}
