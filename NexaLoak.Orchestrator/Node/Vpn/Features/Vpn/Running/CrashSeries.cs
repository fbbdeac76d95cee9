using NexaLoak.Orchestrator.Api;

namespace NexaLoak.Orchestrator.Features.Vpn.Running;

/// <summary>Keeps an engine's crashes in the status, also while it runs again. Thread-safe.</summary>
internal sealed class CrashSeries(ControllerHealth health, VpnReporter reporter, TimeProvider time) : IDisposable
{
    private const int MinCrashes = 3;

    // An engine that ends sooner has failed to start, which the status shows anyway.
    private static readonly TimeSpan MinRun = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan MaxGap = TimeSpan.FromMinutes(10);

    private readonly Lock _lock = new();
    private ITimer? _expiry;
    private int _crashes;

    /// <summary>Records an exit that nobody asked for.</summary>
    public void Add(TimeSpan run, string reason)
    {
        if (run >= MinRun)
        {
            Add(reason);
        }
    }

    /// <summary>Records a crash or a hang.</summary>
    public void Add(string reason)
    {
        reporter.OnCrashed(time.GetUtcNow(), reason);
        lock (_lock)
        {
            _expiry?.Dispose();
            _expiry = time.CreateTimer(_ => Reset(), null, MaxGap, Timeout.InfiniteTimeSpan);
            if (++_crashes >= MinCrashes)
            {
                health.Report(new OperatorException($"The VPN engine has crashed {_crashes} times in a row. Fix the cause: {reason}"));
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
