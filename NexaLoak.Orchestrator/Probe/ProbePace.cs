using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Probe;

/// <summary>Chooses the pause after a round. The fleet acts only after several equal rounds, so a change is confirmed quickly.</summary>
internal sealed class ProbePace(TimeSpan every)
{
    private const int ConfirmingRounds = 5;
    private const int MaxDoublings = 16;

    private static readonly TimeSpan Shortest = TimeSpan.FromSeconds(10);

    private HashSet<(string Address, ReachClass Reach)> _last = [];
    private int _equalRounds;

    /// <summary>The pause after these results. It doubles while nothing changes, so a new address is soon tested too.</summary>
    public TimeSpan After(IEnumerable<ReachSight> sights)
    {
        HashSet<(string, ReachClass)> results = [.. sights.Select(sight => (sight.Address, sight.Reach))];
        _equalRounds = results.SetEquals(_last) ? _equalRounds + 1 : 1;
        _last = results;
        TimeSpan pause = Shortest * (1 << Math.Clamp(_equalRounds - ConfirmingRounds + 1, 0, MaxDoublings));
        return pause < every ? pause : every;
    }
}
