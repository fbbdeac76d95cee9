namespace NexaLoak.Orchestrator.Providers.Reach;

/// <summary>Keeps to the limits of a service that many people share: asks it as often as is allowed, and not before it wants to be asked again. For one caller at a time.</summary>
internal sealed class SourcePace(TimeSpan every, TimeProvider time)
{
    private TimeSpan _next = TimeSpan.MinValue;

    /// <summary>Whether it is time; if so, the next time is later.</summary>
    public bool TryBegin()
    {
        TimeSpan now = time.GetElapsedTime(0);
        if (now < _next)
        {
            return false;
        }

        _next = now + every;
        return true;
    }

    /// <summary>The service wants to be left alone for a while.</summary>
    public void Rest(TimeSpan length)
    {
        TimeSpan until = time.GetElapsedTime(0) + length;
        _next = until > _next ? until : _next;
    }
}
