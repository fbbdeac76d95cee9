using System.Net;

namespace NexaLoak.Orchestrator.Features.Bans.Freezes;

/// <summary>
/// The results of one address's padded probes on one inbound. Padding loads the user's line, so a result is reused for as long as it has
/// been the only one. Mixed results are never reused: the inbound then has a path that works, such as another SNI, and only the padding
/// tells it from the frozen ones.
/// </summary>
internal sealed class ProbeHistory
{
    /// <summary>An app tries all its paths within this time.</summary>
    public static readonly TimeSpan Round = TimeSpan.FromMinutes(1);

    private static readonly TimeSpan MaxPassReuse = TimeSpan.FromMinutes(30);
    private static readonly TimeSpan MaxFailureReuse = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan FailureMemory = 2 * MaxFailureReuse;

    // Some apps do not probe while the phone is unused, and must not return to the frozen path in the morning.
    private static readonly TimeSpan FreezeMemory = TimeSpan.FromDays(1);

    // A phone that has lost its signal fails only once, because it sends no more probes.
    private static readonly TimeSpan MinFreeze = TimeSpan.FromSeconds(25);

    private (TimeSpan First, TimeSpan Last)? _failures;
    private TimeSpan? _resultSince;
    private TimeSpan _resultAt;
    private TimeSpan _nextTest;

    /// <summary>Whether the last padded probe has passed.</summary>
    public bool HasPassed { get; private set; }

    /// <summary>The connection and the time of the last probe, padded or not.</summary>
    public (IPEndPoint? Source, TimeSpan At) LastProbe { get; set; }

    private bool HasFailedRepeatedly => _failures?.Last - _failures?.First >= MinFreeze;

    public bool IsTestDue(TimeSpan now) => now >= _nextTest;

    public bool MayBeFrozen(TimeSpan now) => now - _failures?.Last < (HasFailedRepeatedly ? FreezeMemory : FailureMemory);

    public bool KeepsFailing(TimeSpan now) => HasFailedRepeatedly && now - _failures?.Last < FailureMemory;

    public bool IsObsolete(TimeSpan now) => !MayBeFrozen(now) && now - _nextTest > FailureMemory;

    /// <summary>Stops reusing a passed test.</summary>
    public void Doubt(TimeSpan now)
    {
        if (HasPassed)
        {
            (_resultSince, _nextTest) = (null, now);
        }
    }

    public void RecordTest(TimeSpan now) => _nextTest = now;

    public void RecordFailure(TimeSpan now)
    {
        _failures = (_failures?.First ?? now, now);
        TimeSpan unchanged = RecordResult(hasPassed: false, now);
        _nextTest = unchanged < Round ? now : now + Shorter(unchanged, MaxFailureReuse);
    }

    public void RecordPass(TimeSpan now)
    {
        TimeSpan unchanged = RecordResult(hasPassed: true, now);
        _nextTest = now;
        if (_failures is null || unchanged >= Round)
        {
            (_failures, _nextTest) = (null, now + Shorter(Round + unchanged, MaxPassReuse));
        }
    }

    private static TimeSpan Shorter(TimeSpan one, TimeSpan other) => one < other ? one : other;

    // Returns for how long the result has been the same. A pause in the probes does not count as failing.
    private TimeSpan RecordResult(bool hasPassed, TimeSpan now)
    {
        bool continues = hasPassed == HasPassed && (hasPassed || now - _resultAt < FailureMemory);
        TimeSpan since = continues ? _resultSince ?? now : now;
        (HasPassed, _resultSince, _resultAt) = (hasPassed, since, now);
        return now - since;
    }
}
