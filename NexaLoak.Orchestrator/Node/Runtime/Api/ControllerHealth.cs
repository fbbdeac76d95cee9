namespace NexaLoak.Orchestrator.Api;

/// <summary>The failures of one controller, and the backoff that follows from them. Thread-safe.</summary>
internal sealed class ControllerHealth(TimeProvider time)
{
    private static readonly TimeSpan FirstDelay = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan MaxDelay = TimeSpan.FromSeconds(30);

    // A controller that fails again this soon after its restart continues its series, even if it counted as recovered in between.
    private static readonly TimeSpan SeriesTimeout = TimeSpan.FromMinutes(2);

    private readonly Lock _gate = new();
    private (DateTimeOffset Since, long LastFailure, TimeSpan Delay)? _series;
    private bool _isDegraded;

    /// <summary>When its current series of failures began; <c>null</c> while it is healthy.</summary>
    public DateTimeOffset? DegradedSince
    {
        get
        {
            lock (_gate)
            {
                return _isDegraded ? _series?.Since : null;
            }
        }
    }

    /// <summary>How often it has failed since the node started.</summary>
    public int Failures
    {
        get => Volatile.Read(ref field);
        private set => Volatile.Write(ref field, value);
    }

    /// <summary>Its last failure; <c>null</c> before the first.</summary>
    public Exception? LastError
    {
        get => Volatile.Read(ref field);
        private set => Volatile.Write(ref field, value);
    }

    /// <summary>Records a failure.</summary>
    /// <returns>The delay before the retry: 1 s, doubled with each failure of a series up to 30 s.</returns>
    public TimeSpan Fail(Exception error)
    {
        lock (_gate)
        {
            (DateTimeOffset since, TimeSpan delay) = (time.GetUtcNow(), FirstDelay);
            if (_series is { } series && (_isDegraded || time.GetElapsedTime(series.LastFailure) < series.Delay + SeriesTimeout))
            {
                since = series.Since;
                delay = series.Delay * 2 < MaxDelay ? series.Delay * 2 : MaxDelay;
            }

            _series = (since, time.GetTimestamp(), delay);
            _isDegraded = true;
            LastError = error;
            Failures++;
            return delay;
        }
    }

    /// <summary>Records that it works again, or is no longer active on this node.</summary>
    public void Recover()
    {
        lock (_gate)
        {
            _isDegraded = false;
        }
    }
}
