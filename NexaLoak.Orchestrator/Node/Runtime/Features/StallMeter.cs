namespace NexaLoak.Orchestrator.Features;

/// <summary>Detects that this process gets too little CPU for a timeout to say anything about somebody else.</summary>
internal static class StallMeter
{
    private static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan MinDelay = TimeSpan.FromSeconds(1);

    /// <summary>Waits until a task has ended, whatever its outcome.</summary>
    /// <returns>Whether timers ran late by at least a second in total, and by a third of that time.</returns>
    public static async Task<bool> IsStarvedDuringAsync(Task work, TimeProvider time)
    {
        long begun = time.GetTimestamp();
        TimeSpan expected = TimeSpan.Zero;
        while (!work.IsCompleted)
        {
            await work.WaitAsync(Tick, time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            expected += Tick;
        }

        TimeSpan elapsed = time.GetElapsedTime(begun);
        return elapsed - expected >= MinDelay && elapsed - expected >= elapsed / 3;
    }
}
