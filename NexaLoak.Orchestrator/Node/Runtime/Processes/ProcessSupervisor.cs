using System.Net.Sockets;
using System.Threading.Channels;
using NexaLoak.Orchestrator.Api;

namespace NexaLoak.Orchestrator.Processes;

/// <summary>
/// Starts or adopts a program, probes it, and restarts it after a failure. One controller calls <see cref="SuperviseAsync"/> in a loop;
/// all other members are thread-safe.
/// </summary>
/// <param name="title">The program's name at the start of a sentence.</param>
/// <param name="program">The program.</param>
/// <param name="health">Degraded while the program keeps crashing, or does not start.</param>
/// <param name="time">The clock.</param>
/// <param name="logger">The log.</param>
internal sealed partial class ProcessSupervisor(
    string title,
    ISupervisedProgram program,
    ControllerHealth health,
    TimeProvider time,
    ILogger logger
) : IDisposable
{
    /// <summary>The reason for an exit that is no crash. An operator restarts the data plane to fix the cause of earlier ones.</summary>
    public const string StoppedOnPurpose = $"It was stopped with {DataPlaneClient.Unit}.";

    // A program that exits sooner has failed to start.
    private static readonly TimeSpan MinRun = TimeSpan.FromSeconds(3);

    private readonly Channel<bool> _woken = Channel.CreateBounded<bool>(1);
    private readonly CrashSeries _crashes = new(title, health, time);
    private readonly Lock _gate = new();
    private StartRequest? _waiting;
    private StartRequest? _current;
    private bool _needsRestart;
    private long _startedAt = time.GetTimestamp();

    public RestartDelay Delay { private get; init; } = new(longest: TimeSpan.FromSeconds(10));

    /// <summary>If not, a failed program waits for the next request.</summary>
    public bool RestartsAfterFailure { private get; init; } = true;

    /// <summary>The program's <see cref="ISupervisedProgram.OnStopped"/> reaches the status, which needs no second finding.</summary>
    public bool ProgramReportsFailedStarts { private get; init; }

    /// <summary>The time since the last start, or since this supervisor was created.</summary>
    public TimeSpan RunTime => time.GetElapsedTime(Volatile.Read(ref _startedAt));

    /// <summary>Whether a request has yet to be handled.</summary>
    public bool IsBusy
    {
        get
        {
            lock (_gate)
            {
                return (_waiting ?? _current) is { Handled.Task.IsCompleted: false };
            }
        }
    }

    /// <summary>Has the program inspected again, without waiting for the restart delay.</summary>
    public void Wake() => _woken.Writer.TryWrite(true);

    /// <summary>The same, with the outcome.</summary>
    public StartRequest Request(bool isRestart)
    {
        lock (_gate)
        {
            _waiting ??= new StartRequest();
            _waiting.IsRestart |= isRestart;
            Wake();
            return _waiting;
        }
    }

    /// <summary>Restarts a program that the caller has found hung, which counts as a crash.</summary>
    public void RestartHung(string reason)
    {
        RecordCrash(reason);
        lock (_gate)
        {
            // Until a request is handled, the failure is that of the previous process.
            if (_current is { Handled.Task.IsCompleted: true })
            {
                _current.Fail(reason);
            }

            Request(isRestart: true);
        }
    }

    /// <summary>Removes repeated crashes from the status, because their cause may have been fixed.</summary>
    public void ForgetCrashes() => _crashes.Reset();

    /// <inheritdoc/>
    public void Dispose() => _crashes.Dispose();

    /// <summary>Completes after the next request, or when a failed program is due to restart. Cancelling leaves it running.</summary>
    public async Task SuperviseAsync(CancellationToken cancellationToken)
    {
        TakeRequest();
        (string Reason, TimeSpan RunTime)? failure = await TryRunAsync(cancellationToken);
        if (failure is not var (reason, runTime))
        {
            Delay.Reset();
            return;
        }

        if (reason == StoppedOnPurpose)
        {
            ForgetCrashes();
        }
        else if (runTime >= MinRun)
        {
            RecordCrash(reason);
        }
        else if (!ProgramReportsFailedStarts)
        {
            health.Fail(new OperatorException(reason));
        }

        program.OnStopped(reason);
        LogStopped(title, reason);
        _current?.Fail(reason);
        TimeSpan delay = RestartsAfterFailure ? Delay.After(runTime) : Timeout.InfiniteTimeSpan;
        await RaceAsync(cancellationToken, WaitForRequestAsync, token => PauseAsync(delay, token));
    }

    /// <summary>Returns the first result, after all other tasks have been cancelled and have ended.</summary>
    private static async Task<string?> RaceAsync(
        CancellationToken cancellationToken,
        params Func<CancellationToken, Task<string?>>[] starts
    )
    {
        using var race = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        Task<string?>[] tasks = [.. starts.Select(async start => await start(race.Token))];
        await Task.WhenAny(tasks);
        await race.CancelAsync();
        await Task.WhenAll((IEnumerable<Task>)tasks).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        cancellationToken.ThrowIfCancellationRequested();

        // Of simultaneous results, that of the earliest argument counts.
        return await tasks.First(task => !task.IsCanceled);
    }

    private void RecordCrash(string reason)
    {
        program.OnCrashed(reason);
        _crashes.Add(reason);
    }

    private void TakeRequest()
    {
        lock (_gate)
        {
            _woken.Reader.TryRead(out _);
            _needsRestart |= _waiting is { IsRestart: true };
            if (_waiting is not null && _current is { Handled.Task.IsCompleted: false })
            {
                _current.Fail("Its supervisor was interrupted; see the log.");
            }

            (_current, _waiting) = (_waiting ?? _current, null);
        }
    }

    /// <returns>The failure; <c>null</c> if a request has arrived first.</returns>
    private async Task<(string Reason, TimeSpan RunTime)?> TryRunAsync(CancellationToken cancellationToken)
    {
        bool hasStarted = false;
        try
        {
            ProgramState state = await program.InspectAsync(cancellationToken);
            if (state is ProgramState.Unwanted)
            {
                await program.KillAsync(cancellationToken);
                health.Recover();
                _current?.Handled.TrySetResult();
                await WaitForRequestAsync(cancellationToken);
                return null;
            }

            if ((_needsRestart || state is ProgramState.NeedsStart) && await LaunchAsync(cancellationToken) is { } error)
            {
                _needsRestart = true;
                return (error, TimeSpan.Zero);
            }

            _current?.Handled.TrySetResult();
            hasStarted = true;
            string? exit = await RaceAsync(
                cancellationToken,
                WaitForHangAsync,
                WaitForExitAsync,
                TendAsync,
                RecoverAsync,
                WaitForRequestAsync
            );
            return exit is null ? null : (exit, RunTime);
        }
        catch (Exception error) when (error is OperatorException or IOException or SocketException or UnauthorizedAccessException)
        {
            cancellationToken.ThrowIfCancellationRequested();

            // An outdated process may still be running. A crash can also show as a failed command, before the exit is noticed.
            _needsRestart = true;
            return (error.Message, hasStarted ? RunTime : TimeSpan.Zero);
        }
        catch (Exception error) when (!cancellationToken.IsCancellationRequested)
        {
            // The caller must neither wait for this run nor take it for a success.
            _current?.Fail($"Its supervisor failed with {error.GetType().Name}; see the log.");
            throw;
        }
    }

    /// <returns>Why the program has not come up; <c>null</c> if it has.</returns>
    private async Task<string?> LaunchAsync(CancellationToken cancellationToken)
    {
        await program.LaunchAsync(cancellationToken);
        Volatile.Write(ref _startedAt, time.GetTimestamp());
        _needsRestart = false;
        return program.Probe is { } probe ? await RaceAsync(cancellationToken, WaitForExitAsync, WaitForAnswerAsync) : null;

        async Task<string?> WaitForAnswerAsync(CancellationToken token) =>
            await new ProgramProbe(probe, time).AnswersAsync(token)
                ? null
                : $"It did not start within {ProgramProbe.AnswerTimeout.TotalSeconds:0} s. Check the server's load.";
    }

    private async Task<string?> WaitForExitAsync(CancellationToken token) => await program.WaitForExitAsync(token);

    private async Task<string?> WaitForHangAsync(CancellationToken token)
    {
        if (program.Probe is not { } probe)
        {
            return await PauseAsync(Timeout.InfiniteTimeSpan, token);
        }

        TimeSpan silence = await new ProgramProbe(probe, time).WaitForHangAsync(program.ReadCpuTime, token);
        await program.KillAsync(CancellationToken.None);
        return $"It did not answer for {silence.TotalSeconds:0} s.";
    }

    private async Task<string?> TendAsync(CancellationToken token)
    {
        await program.OnRunningAsync(token);
        return await PauseAsync(Timeout.InfiniteTimeSpan, token);
    }

    private async Task<string?> RecoverAsync(CancellationToken token)
    {
        await Task.Delay(MinRun, time, token);
        health.Recover();
        return await PauseAsync(Timeout.InfiniteTimeSpan, token);
    }

    private async Task<string?> WaitForRequestAsync(CancellationToken token)
    {
        await _woken.Reader.WaitToReadAsync(token);
        return null;
    }

    private async Task<string?> PauseAsync(TimeSpan delay, CancellationToken token)
    {
        await Task.Delay(delay, time, token);
        return null;
    }

    [LoggerMessage(LogLevel.Warning, "{Program} is not running: {Reason}")]
    private partial void LogStopped(string program, string reason);
}
