using NexaLoak.Orchestrator.Fleet.Health;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Features.Health.Checks;

/// <summary>Repeats one working path in each round, so that all together cost as much as one inbound. Not thread-safe.</summary>
internal sealed class PathRotation
{
    private Dictionary<string, CheckRound> _passed = [];
    private string[] _failing = [];
    private int _turn;

    /// <summary>Begins a round. For each check, it returns the results that still stand, or <c>null</c> if the check must run.</summary>
    public CheckRound?[] Next(IReadOnlyList<CheckedInbound> checks)
    {
        CheckedInbound[] paths = [.. checks.Where(check => check.IsPath)];
        _turn = (_turn + 1) % Math.Max(paths.Length, 1);
        return [.. checks.Select(check => check.IsPath && check != paths[_turn] ? _passed.GetValueOrDefault(KeyOf(check)) : null)];
    }

    /// <summary>Ends a round.</summary>
    public void Remember(IReadOnlyList<CheckedInbound> checks, CheckRound[] rounds)
    {
        // A new failure may affect the other paths too, so the next round checks them all.
        string[] failing = [.. checks.Where((_, index) => !rounds[index].Results.Any(Passes)).Select(check => check.Name)];
        bool isStable = !failing.Except(_failing).Any();
        _failing = failing;
        _passed = checks
            .Zip(rounds)
            .Where(one => isStable && one.First.IsPath && !failing.Contains(one.First.Name))
            .DistinctBy(one => one.First.Name)
            .ToDictionary(one => KeyOf(one.First), one => one.Second);
    }

    private static bool Passes(CheckResult result) => result is { IsRequest: true, Stage: CheckStage.None };

    private static string KeyOf(CheckedInbound check) => $"{check.Name} {check.Outbound.ToJsonString()}";
}
