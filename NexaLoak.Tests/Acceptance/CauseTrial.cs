using System.Diagnostics;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace NexaLoak.Tests.Acceptance;

/// <summary>One fault, the finding that it must give, and how an operator follows that finding's remedy.</summary>
/// <param name="Name">The cause.</param>
/// <param name="Break">Starts the fault.</param>
/// <param name="Finding">Matches the headline and the remedy. Its group, if any, is the command that the operator runs.</param>
/// <param name="Repair">Follows the remedy, given that command.</param>
internal sealed record CauseTrial(string Name, Func<Task> Break, string Finding, Func<string, Task> Repair)
{
    // Longer than failed checks take to be reported.
    private static readonly TimeSpan Hold = TimeSpan.FromSeconds(35);
    private static readonly TimeSpan PromisedTime = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(3);
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    /// <summary>Watches the status on a server throughout, and returns a row of the table, and what went wrong.</summary>
    public async Task<(string Row, string[] Errors)> RunAsync(Server asked)
    {
        HashSet<string> errors = [];
        HashSet<string> effects = [];
        var clock = new Stopwatch();
        await Break();
        clock.Start();
        await WatchAsync(causes => causes.Length > 0, "no symptom");
        TimeSpan symptom = clock.Elapsed;
        string[] found = await WatchAsync(causes => causes.Any(IsExpected), "not the expected finding");
        TimeSpan named = clock.Elapsed;
        string[] held = await WatchAsync(_ => clock.Elapsed - named > Hold, "");
        ProgramResult doctor = await asked.TryAsync("nexaloak doctor");
        Require(named - symptom < PromisedTime, "the finding came late");
        Require(held is [var only] && IsExpected(only), $"not one finding: {string.Join(" | ", held)}");
        Require(doctor.ExitCode == 1 && Regex.IsMatch(doctor.Text, Finding), $"doctor disagrees: {doctor.Text}");

        await Repair(Regex.Match(string.Concat(found), Finding).Groups[1].Value);
        clock.Restart();
        await WatchAsync(causes => causes.Length == 0, "not repaired");
        string row =
            $"| {Name} | {symptom.TotalSeconds:0} s | {(named - symptom).TotalSeconds:0} s | {held.Length} | {effects.Count} "
            + $"| {clock.Elapsed.TotalSeconds:0} s | {held.FirstOrDefault()} |";
        return (row, [.. errors.Select(error => $"{Name}: {error}")]);

        void Require(bool holds, string error) => errors.UnionWith(holds ? [] : [error]);

        async Task<string[]> WatchAsync(Func<string[], bool> isDone, string error)
        {
            for (long began = Stopwatch.GetTimestamp(); ; await Task.Delay(Interval))
            {
                // A node that restarts does not answer.
                ProgramResult status = await asked.TryAsync("curl -fsS http://127.0.0.1:7480/api/v1/status");
                JsonNode[] problems =
                    status.ExitCode == 0 ? [.. JsonNode.Parse(status.Text)!["problems"]!.AsArray().OfType<JsonNode>()] : [];
                ILookup<bool, JsonNode> isEffect = problems.ToLookup(problem => problem["absorbedBy"] is not null);
                string[] causes = [.. isEffect[false].Select(problem => $"{problem["level"]}: {problem["headline"]}. {problem["you"]}")];
                effects.UnionWith(isEffect[true].Select(problem => $"{problem["headline"]}"));
                errors.UnionWith(
                    causes.Where(cause => NeedsOperator(cause) && !IsExpected(cause)).Select(cause => $"false remedy: {cause}")
                );
                bool isOverdue = Stopwatch.GetElapsedTime(began) > Limit;
                Require(!isOverdue, $"{error}: {string.Join(" | ", causes)}");
                if (isOverdue || (status.ExitCode == 0 && isDone(causes)))
                {
                    return causes;
                }
            }
        }
    }

    private static bool NeedsOperator(string cause) => cause.StartsWith("needs-you", StringComparison.Ordinal);

    private bool IsExpected(string cause) => NeedsOperator(cause) && Regex.IsMatch(cause, Finding);
}
