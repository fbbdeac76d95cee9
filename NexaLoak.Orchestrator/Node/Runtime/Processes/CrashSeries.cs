using NexaLoak.Orchestrator.Api;

namespace NexaLoak.Orchestrator.Processes;

/// <summary>Keeps a program's crashes in the status, also while it runs again. Thread-safe.</summary>
internal sealed class CrashSeries(string title, ControllerHealth health, TimeProvider time) : IDisposable
{
    private const int MinCrashes = 3;

    private static readonly TimeSpan MaxGap = TimeSpan.FromMinutes(10);

    private readonly Lock _lock = new();
    private ITimer? _expiry;
    private int _crashes;

    /// <summary>Records a crash or a hang.</summary>
    public void Add(string reason)
    {
        lock (_lock)
        {
            health.LastCrash = new ProgramCrash(time.GetUtcNow().ToUnixTimeMilliseconds(), $"{title} failed: {reason}");
            _expiry?.Dispose();
            _expiry = time.CreateTimer(_ => Reset(), null, MaxGap, Timeout.InfiniteTimeSpan);
            if (++_crashes >= MinCrashes)
            {
                health.Report(new OperatorException($"{title} has crashed {_crashes} times in a row. Fix the cause: {reason}"));
            }
        }
    }

    public void Reset()
    {
        lock (_lock)
        {
            _crashes = 0;
            health.Report(null);
        }
    }

    /// <inheritdoc/>
    public void Dispose() => _expiry?.Dispose();
}
