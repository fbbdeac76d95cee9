using System.Globalization;
using NexaLoak.Benchmarks.Cluster.Reports;
using NexaLoak.Orchestrator.Demo.Processes;

namespace NexaLoak.Benchmarks.Growth;

/// <summary>What a growing in-memory state costs with the default snapshot settings. <c>state-growth [MIB]</c></summary>
internal static class StateGrowth
{
    private const int Rounds = 3;
    private const double WrittenGoal = 4;

    public static async Task<int> RunAsync(string[] args)
    {
        if (args is ["node", var directory, var id, .. var addresses])
        {
            return await GrowthNode.RunAsync(directory, ulong.Parse(id, CultureInfo.InvariantCulture), addresses);
        }

        int mebibytes = 1024;
        if (args.Length > 1 || (args is [var size] && !int.TryParse(size, out mebibytes)) || mebibytes is < 64 or > 65_536)
        {
            await Console.Error.WriteLineAsync("Usage: state-growth [MIB, 64..65536]. Each of three processes keeps the state in memory.");
            return 2;
        }

        List<GrowthResult> results = [];
        while (results.Count < Rounds)
        {
            await using var scratch = new ScratchFolder();
            using var round = new GrowthRound(scratch.Path);
            results.Add(await round.RunAsync((long)mebibytes << 20));
        }

        return Report(mebibytes, results) ? 0 : 1;
    }

    private static bool Report(int mebibytes, List<GrowthResult> results)
    {
        int failed = results.Sum(static result => result.FailedWrites);
        Console.WriteLine($"A state of {mebibytes} MiB; medians and ranges of {Rounds} rounds.");
        Print("written by a node, in multiples of the state", "0.00", static result => result.Written);
        Print("disk space of a node, in multiples of the state", "0.00", static result => result.Disk);
        Print("seconds until a killed follower is ready", "0.0", static result => result.Restart.TotalSeconds);
        Print("seconds until a wiped follower is ready", "0.0", static result => result.Rejoin.TotalSeconds);
        Console.WriteLine($"writes that failed meanwhile: {failed} of {results.Sum(static result => result.Writes)}");

        // Less than the state itself means that the kernel counted nothing, as on tmpfs.
        bool isMet = failed == 0 && results.TrueForAll(static result => result.Written is >= 1 and <= WrittenGoal);
        Console.WriteLine($"Goals (1 to {WrittenGoal} times the state written to a disk, no failed write): {(isMet ? "met" : "MISSED")}");
        return isMet;

        void Print(string what, string format, Func<GrowthResult, double> value) =>
            Console.WriteLine($"{what}: {Spread.Of(results.Select(value)).ToString(format)}");
    }
}
