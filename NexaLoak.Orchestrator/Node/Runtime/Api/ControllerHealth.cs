namespace NexaLoak.Orchestrator.Api;

/// <summary>The failures of one controller, and the backoff that follows from them. Thread-safe.</summary>
internal sealed class ControllerHealth(TimeProvider time)
{
    private static readonly TimeSpan FirstDelay = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan MaxDelay = TimeSpan.FromSeconds(30);

    // A controller that fails again this soon after its restart continues its series, even if it counted as recovered in between.
    private static readonly TimeSpan SeriesTimeout = TimeSpan.FromMinutes(2);

    // An error that is normal now and then counts once it has recurred this often, for this long, without a longer gap.
    private const int MinRecurrences = 10;
    private static readonly TimeSpan MinRecurrenceTime = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan MaxRecurrenceGap = TimeSpan.FromSeconds(90);

    private static readonly TimeSpan ReminderInterval = TimeSpan.FromMinutes(5);

    private readonly Lock _gate = new();
    private (DateTimeOffset Since, long LastFailure, TimeSpan Delay)? _series;
    private (DateTimeOffset Since, long First, long Last, long Count, Exception Error)? _recurring;
    private (DateTimeOffset Since, Exception Error)? _reported;
    private long? _remindedAt;

    /// <summary>Whether a run has failed, and the controller has not recovered since.</summary>
    public bool IsRetrying
    {
        get => Volatile.Read(ref field);
        private set => Volatile.Write(ref field, value);
    }

    /// <summary>When its current series of failures began; <c>null</c> while it is healthy.</summary>
    public DateTimeOffset? DegradedSince
    {
        get
        {
            lock (_gate)
            {
                return _reported?.Since ?? RecurringSince() ?? (IsRetrying ? _series?.Since : null);
            }
        }
    }

    /// <summary>Why it is degraded, if it is.</summary>
    public Exception? CurrentError
    {
        get
        {
            lock (_gate)
            {
                return _reported?.Error ?? (RecurringSince() is null ? LastError : _recurring?.Error);
            }
        }
    }

    /// <summary>How often it has failed since the node started.</summary>
    public int Failures
    {
        get => Volatile.Read(ref field);
        private set => Volatile.Write(ref field, value);
    }

    /// <summary>The last exception that ended a run; <c>null</c> before the first.</summary>
    public Exception? LastError
    {
        get => Volatile.Read(ref field);
        private set => Volatile.Write(ref field, value);
    }

    /// <summary>The last crash of the program that it supervises; <c>null</c> before the first.</summary>
    public ProgramCrash? LastCrash
    {
        get => Volatile.Read(ref field);
        set => Volatile.Write(ref field, value);
    }

    /// <summary>Records a failure.</summary>
    /// <returns>The delay before the retry: 1 s, doubled with each failure of a series up to 30 s.</returns>
    public TimeSpan Fail(Exception error)
    {
        lock (_gate)
        {
            (DateTimeOffset since, TimeSpan delay) = (time.GetUtcNow(), FirstDelay);
            if (_series is { } series && (IsRetrying || time.GetElapsedTime(series.LastFailure) < series.Delay + SeriesTimeout))
            {
                since = series.Since;
                delay = series.Delay * 2 < MaxDelay ? series.Delay * 2 : MaxDelay;
            }

            _series = (since, time.GetTimestamp(), delay);
            IsRetrying = true;
            LastError = error;
            Failures++;
            return delay;
        }
    }

    /// <summary>Records the outcome of work that the controller retries on its own schedule. It is degraded until a success.</summary>
    /// <param name="error">The error; <c>null</c> if the work has succeeded, or is no longer needed.</param>
    public void Report(Exception? error)
    {
        lock (_gate)
        {
            _reported = error is null ? null : (_reported?.Since ?? time.GetUtcNow(), error);
        }
    }

    /// <summary>Records an error that is normal now and then. The controller is degraded only while such errors keep recurring.</summary>
    public void ReportTransient(Exception error)
    {
        lock (_gate)
        {
            long now = time.GetTimestamp();
            _recurring =
                _recurring is { } known && time.GetElapsedTime(known.Last) < MaxRecurrenceGap
                    ? (known.Since, known.First, now, known.Count + 1, error)
                    : (time.GetUtcNow(), now, now, 1, error);
        }
    }

    /// <summary>The lasting error, if it is time to log it again: the status sends the operator to the last lines of the log.</summary>
    public Exception? TakeReminder()
    {
        lock (_gate)
        {
            // Transient errors may not have been logged at all.
            bool isUnlogged = _remindedAt is null && RecurringSince() is not null;
            _remindedAt = DegradedSince is null ? null : _remindedAt ?? time.GetTimestamp();
            if (_remindedAt is not { } last || (!isUnlogged && time.GetElapsedTime(last) < ReminderInterval))
            {
                return null;
            }

            _remindedAt = time.GetTimestamp();
            return CurrentError;
        }
    }

    /// <summary>Records that its runs no longer fail.</summary>
    public void Recover() => IsRetrying = false;

    /// <summary>Records that it is no longer active on this node.</summary>
    public void Deactivate()
    {
        lock (_gate)
        {
            (IsRetrying, _reported, _recurring) = (false, null, null);
        }
    }

    private DateTimeOffset? RecurringSince() =>
        _recurring is { Count: >= MinRecurrences } errors
        && time.GetElapsedTime(errors.First, errors.Last) >= MinRecurrenceTime
        && time.GetElapsedTime(errors.Last) < MaxRecurrenceGap
            ? errors.Since
            : null;
}
