using System.CommandLine;
using System.Globalization;
using System.Text.Json;
using Raft.Jepsen.Simulation;
using Raft.Jepsen.Simulation.Nodes;

namespace Raft.Jepsen.Commands;

/// <summary><c>raft-jepsen sim-nodes</c>: runs clusters of real nodes in virtual time, one a seed.</summary>
internal static class SimNodesCommand
{
    private static readonly Dictionary<string, NodeMutant> Mutants = Enum.GetValues<NodeMutant>().Skip(1)
        .ToDictionary(static mutant => JsonNamingPolicy.KebabCaseLower.ConvertName(mutant.ToString()));

    private static readonly Option<long> Seeds = CommonOptions.AtLeastOne("--seeds", "How many seeds to run.", 1000);
    private static readonly Option<ulong> Start = new("--start") { Description = "The first seed.", DefaultValueFactory = _ => 0 };
    private static readonly Option<TimeSpan> Duration = CommonOptions.Virtual();
    private static readonly Option<long> Threads = CommonOptions.Threads();
    private static readonly Option<ulong?> Replay = new("--replay") { Description = "Run this one seed and print its faults." };
    private static readonly Option<string?> Planted = new("--mutant") { Description = "Disable this safeguard; stop at a failure." };

    public static Command Create()
    {
        Planted.AcceptOnlyFromAmong([.. Mutants.Keys]);
        var command = new Command("sim-nodes", "Runs real nodes and clients in virtual time, under faults and operator mistakes.")
        {
            Seeds, Start, Duration, Threads, Replay, Planted,
        };
        command.SetAction(Run);
        return command;
    }

    private static int Run(ParseResult parsed)
    {
        TextWriter output = parsed.InvocationConfiguration.Output;
        string? planted = parsed.GetValue(Planted);
        NodeMutant mutant = planted is null ? NodeMutant.None : Mutants[planted];
        long duration = (long)parsed.GetValue(Duration).TotalMicroseconds;
        int threads = (int)parsed.GetValue(Threads);
        ulong? replay = parsed.GetValue(Replay);
        ulong start = replay ?? parsed.GetValue(Start);
        long[] occurrences = new long[Enum.GetValues<NodeOccurrence>().Length];
        (long seeds, long failures, long steps, ulong hash) = (0, 0, 0, 0);
        var runs = Enumerable.Range(0, replay is null ? (int)Math.Min(parsed.GetValue(Seeds), int.MaxValue) : 1)
            .Chunk(32 * threads).SelectMany(chunk => chunk.AsParallel().AsOrdered().WithDegreeOfParallelism(threads).Select(offset =>
            {
                var run = new NodeRun(unchecked(start + (ulong)offset), mutant, replay is null ? null : output.WriteLine);
                return (Result: run.Run(duration), Counts: run.Occurrences);
            }));
        foreach ((SimulationResult result, IReadOnlyList<long> counts) in runs)
        {
            (seeds, steps, hash) = (seeds + 1, steps + result.Steps, Hash.Chain(hash, result.TraceHash));
            occurrences = [.. occurrences.Zip(counts, static (sum, count) => sum + count)];
            if (result.Failure is null)
            {
                continue;
            }

            failures++;
            string seconds = EventTrace.Seconds(result.VirtualMicroseconds);
            output.WriteLine($"seed {result.Seed} failed after {seconds} virtual seconds: {result.Failure.Message}");
            output.WriteLine($"replay with: raft-jepsen sim-nodes --replay {result.Seed} --virtual {duration / 1000}ms"
                + (planted is null ? "" : $" --mutant {planted}"));
            if (planted is not null)
            {
                break;
            }
        }

        foreach (NodeOccurrence occurrence in Enum.GetValues<NodeOccurrence>())
        {
            output.WriteLine(string.Create(CultureInfo.InvariantCulture, $"  {occurrences[(int)occurrence],14:N0}  {occurrence}"));
        }

        output.WriteLine(
            string.Create(CultureInfo.InvariantCulture, $"{seeds} seeds, {failures} failures; {steps:N0} steps; trace hash {hash:x16}"));
        return failures == 0 ? 0 : 1;
    }
}
