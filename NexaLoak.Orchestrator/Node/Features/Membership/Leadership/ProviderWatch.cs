using NexaLoak.Orchestrator.Fleet;

namespace NexaLoak.Orchestrator.Features.Membership.Leadership;

/// <summary>This voter's repeated probes of one provider. They run in the background, so a provider that hangs delays no other.</summary>
internal sealed class ProviderWatch(string provider, IProviderProbe probe, TimeProvider time)
{
    private const int QuickRetries = 6;

    private static readonly TimeSpan QuickInterval = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan SlowInterval = TimeSpan.FromMinutes(1);

    private Task<string>? _running;
    private long _started;
    private long _finished;
    private long _firstFailure;
    private long _lastFailure;
    private int _failures;
    private bool _isDue = true;

    /// <summary>The error of the last probe: empty after a success, and <c>null</c> before the first result.</summary>
    public string? Error { get; private set; }

    /// <summary>Completes when no probe is running.</summary>
    public Task Idle => _running ?? Task.CompletedTask;

    /// <summary>Whether all probes have failed for this long, and the last of them began no earlier than a timestamp.</summary>
    public bool HasFailed(TimeSpan duration, long since = long.MinValue) =>
        _failures > 0 && time.GetElapsedTime(_firstFailure, _lastFailure) >= duration && _lastFailure >= since;

    /// <summary>Has the next probe start as soon as none is running.</summary>
    public void Repeat() => _isDue = true;

    /// <summary>Discards a success that may be out of date, and probes again.</summary>
    public void Refresh()
    {
        Error = Error is "" ? null : Error;
        Repeat();
    }

    /// <summary>Starts a probe if one is due, and takes the result of one that has ended.</summary>
    public async Task AdvanceAsync(CancellationToken cancellationToken)
    {
        TimeSpan interval = _failures is > 0 and <= QuickRetries ? QuickInterval : SlowInterval;
        if (_running is null && (_isDue || time.GetElapsedTime(_finished) >= interval))
        {
            (_isDue, _started) = (false, time.GetTimestamp());
            _running = probe.CheckAsync(provider, cancellationToken);
        }

        if (_running is { IsCompleted: true } ended)
        {
            (_running, _finished) = (null, time.GetTimestamp());
            Error = FleetRules.ToText(await ended);
            _failures = Error.Length > 0 ? _failures + 1 : 0;
            (_firstFailure, _lastFailure) = (_failures == 1 ? _started : _firstFailure, _started);
        }
    }
}
