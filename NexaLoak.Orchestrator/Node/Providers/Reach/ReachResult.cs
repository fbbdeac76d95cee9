using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Providers.Reach;

/// <summary>The outcome of one pass of a source over the servers.</summary>
/// <param name="Rounds">A round for each network that the source tested from.</param>
/// <param name="Error">Why the pass failed or ended early; empty if it did not.</param>
/// <param name="Warning">What else the operator should know; empty for nothing.</param>
internal sealed record ReachResult(IReadOnlyList<ReachRound> Rounds, string Error = "", string Warning = "")
{
    /// <summary>Whether the observer answered no request of this node, so that another voter should ask it.</summary>
    public bool IsUnreachable { get; init; }

    /// <summary>Combines the rounds with their problems. A test without a result is a warning, or an error if no test has one.</summary>
    public static ReachResult Of(IReadOnlyList<ReachRound> rounds, string error, params IEnumerable<string> warnings)
    {
        string[] gaps =
        [
            .. rounds.SelectMany(round =>
                round
                    .Sights.Where(sight => sight.Reach == ReachClass.Unknown)
                    .Select(sight => $"No result for {sight.Node} from {round.Network}: {sight.Evidence.TrimEnd('.')}.")
            ),
        ];
        bool hasResult = rounds.Sum(round => round.Sights.Count) > gaps.Length;
        if (error.Length > 0)
        {
            // After an incomplete pass, a network that reached no server would be mistaken for one that is cut off from the Internet.
            rounds = [.. rounds.Where(round => round.Sights.Any(sight => sight.Reach == ReachClass.Ok))];
        }
        else if (!hasResult)
        {
            error = gaps.FirstOrDefault("The service returned no results.");
        }

        return new ReachResult(rounds, error, string.Join(' ', warnings.Concat(gaps.Take(hasResult ? 1 : 0))));
    }
}
