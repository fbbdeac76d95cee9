namespace NexaLoak.Orchestrator.Features.Health.Checks;

/// <summary>Decides from liveness probes when the engine hangs, and when to restart it. Not thread-safe.</summary>
internal sealed class HangDetector(TimeProvider time)
{
    private const int SilencesUntilHung = 3;

    // An overloaded engine that is restarted over and over would serve nobody.
    private static readonly TimeSpan RestartInterval = TimeSpan.FromMinutes(5);

    private int _silences;
    private long? _restarted;

    /// <summary>Whether the engine hung, and has not answered since.</summary>
    public bool IsHung { get; private set; }

    /// <summary>Whether it hangs, and is not restarted because the last restart is too recent.</summary>
    public bool IsRestartDeferred => _silences >= SilencesUntilHung;

    /// <summary>Adds a probe's result. A refused connection is no hang: the engine has ended, and its supervisor knows.</summary>
    /// <returns>Whether to restart the engine now.</returns>
    public bool Add(ProbeResult result)
    {
        if (result == ProbeResult.Inconclusive)
        {
            return false;
        }

        _silences = result == ProbeResult.Silence ? _silences + 1 : 0;
        IsHung = _silences >= SilencesUntilHung || (IsHung && result != ProbeResult.Success);
        if (_silences < SilencesUntilHung || (_restarted is { } last && time.GetElapsedTime(last) < RestartInterval))
        {
            return false;
        }

        (_restarted, _silences) = (time.GetTimestamp(), 0);
        return true;
    }
}
