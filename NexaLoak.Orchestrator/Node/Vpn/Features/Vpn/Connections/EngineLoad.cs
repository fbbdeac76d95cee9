using NexaLoak.Orchestrator.Processes;

namespace NexaLoak.Orchestrator.Features.Vpn.Connections;

/// <summary>Tells an engine that answers late because it lacks CPU from one that hangs. Thread-safe.</summary>
internal sealed partial class EngineLoad(OpenSessions sessions, TimeProvider time, ILogger<EngineLoad> logger)
{
    /// <summary>The duration of a measurement. It spans several periods of a CPU quota.</summary>
    public static readonly TimeSpan Sample = TimeSpan.FromMilliseconds(500);

    /// <summary>How long evidence counts. In a wave, all connections may be in their handshakes for this long.</summary>
    public static readonly TimeSpan Memory = TimeSpan.FromSeconds(15);

    // Shares of a sample. A deadlocked engine still runs its timers.
    private const double IdleShare = 0.02;
    private const double WaitingShare = 0.5;
    private const double SaturatedShare = 0.7;

    private readonly long _start = time.GetTimestamp();
    private long _overloadedUntilTicks;
    private long _updatedUntilTicks;
    private long _idleUntilTicks;
    private ulong _updatedUsers;

    /// <summary>Whether a recent measurement found it overloaded, and none has found it idle since.</summary>
    public bool IsOverloaded => Now.Ticks < Volatile.Read(ref _overloadedUntilTicks);

    /// <summary>How many changes of the current update of its users it has accepted; 0 outside an update.</summary>
    public ulong UpdatedUsers => Volatile.Read(ref _updatedUsers);

    /// <summary>Whether it has accepted a change of its users within <see cref="Memory"/>.</summary>
    public bool HasUpdatedRecently => Now.Ticks < Volatile.Read(ref _updatedUntilTicks);

    private TimeSpan Now => time.GetElapsedTime(_start);

    public void OnUserUpdated()
    {
        Interlocked.Increment(ref _updatedUsers);
        Volatile.Write(ref _updatedUntilTicks, (Now + Memory).Ticks);
    }

    public void OnUpdateEnded() => Volatile.Write(ref _updatedUsers, 0);

    /// <summary>Call this when the engine is late. It is overloaded if it wants more CPU than it gets, and still completes work.</summary>
    /// <returns>The new value of <see cref="IsOverloaded"/>.</returns>
    public async Task<bool> MeasureAsync(CancellationToken cancellationToken)
    {
        if (sessions.Engine is not { } engine)
        {
            Volatile.Write(ref _overloadedUntilTicks, 0);
            return false;
        }

        (TimeSpan begun, CpuTime before) = (Now, engine.ReadCpuTime());
        Task<bool> serves = ServesAsync(engine);
        await Task.Delay(Sample, time, cancellationToken);
        (TimeSpan elapsed, CpuTime after) = (Now - begun, engine.ReadCpuTime());
        (double running, double waiting) = ((after.Running - before.Running) / elapsed, (after.Waiting - before.Waiting) / elapsed);
        double withheld = waiting + ((after.Stolen - before.Stolen) / elapsed);

        // The data plane shares the CPU, and waiting for its answer would take longer than the watchers do. Its last one counts.
        bool works = HasUpdatedRecently || (serves.IsCompleted ? await serves : Now.Ticks >= Volatile.Read(ref _idleUntilTicks));
        if (!works || running + waiting < IdleShare)
        {
            Volatile.Write(ref _overloadedUntilTicks, 0);
        }
        else if (withheld >= WaitingShare || running + withheld >= SaturatedShare * Environment.ProcessorCount)
        {
            Volatile.Write(ref _overloadedUntilTicks, (Now + Memory).Ticks);
        }

        return IsOverloaded;
    }

    private async Task<bool> ServesAsync(IEngineConnections engine)
    {
        try
        {
            bool serves = await engine.SinceLastRequestAsync() < Memory;
            Volatile.Write(ref _idleUntilTicks, serves ? 0 : (Now + Memory).Ticks);
            return serves;
        }
        catch (OperatorException error)
        {
            LogNotMeasured(error.Message);
            return false;
        }
    }

    [LoggerMessage(LogLevel.Warning, "Cannot tell whether the VPN engine is overloaded: {Reason}")]
    private partial void LogNotMeasured(string reason);
}
