using NexaLoak.Orchestrator.Api;

namespace NexaLoak.Tests.Simulation.Engines;

/// <summary>Crashes or hangs a <see cref="Companion"/> during one run of the node, and checks that the status shows it.</summary>
internal sealed class CompanionFaults(Timeline timeline, Companion companion, ControllerHealth health)
{
    // By then its supervisor has had an answer, so an exit is no failed start.
    private static readonly TimeSpan MinRun = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan ReportTime = TimeSpan.FromSeconds(6);
    private static readonly TimeSpan MaxCrashGap = TimeSpan.FromMinutes(9);

    private readonly TimeSpan _nodeStartedAt = timeline.Now;
    private TimeSpan _crashedAt;
    private int _crashes;
    private int _dueCrashes;

    public void Inject(Random random)
    {
        int crashes = random.GetItems([0, 1, 3], 1)[0];
        timeline.Note(crashes == 0 ? $"* {companion.Name} hangs" : $"* {companion.Name} will crash {crashes} times");
        companion.IsHung |= crashes == 0;
        _dueCrashes = crashes;
    }

    public void Step()
    {
        TimeSpan sinceCrash = timeline.Now - _crashedAt;
        _crashes = sinceCrash > MaxCrashGap ? 0 : _crashes;
        timeline.Require(
            _crashes < 3 || sinceCrash < ReportTime || health.DegradedSince is not null,
            $"Repeated crashes of {companion.Name} are missing from the status"
        );
        if (_dueCrashes > 0 && companion.ServedFor >= MinRun && timeline.Now - _nodeStartedAt >= MinRun)
        {
            (_dueCrashes, _crashes, _crashedAt) = (_dueCrashes - 1, _crashes + 1, timeline.Now);
            companion.Crash();
        }
    }
}
