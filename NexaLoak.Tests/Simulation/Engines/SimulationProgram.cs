using System.Globalization;

namespace NexaLoak.Tests.Simulation.Engines;

/// <summary>
/// Runs seeds in a process whose thread pool has one thread. The controllers keep their own loops, and still run in a repeatable order.
/// </summary>
internal static class SimulationProgram
{
    /// <summary>The command for some seeds. It prints the timeline of each failure, and that of a single seed.</summary>
    public static string[] CommandFor(int first, int count) =>
        [
            "env",
            "DOTNET_ThreadPool_ForceMinWorkerThreads=1",
            "DOTNET_ThreadPool_ForceMaxWorkerThreads=1",
            "dotnet",
            "exec",
            typeof(SimulationProgram).Assembly.Location,
            $"{first}",
            $"{count}",
        ];

    private static async Task<int> Main(string[] arguments)
    {
        ThreadPool.GetMaxThreads(out int threads, out _);
        if (threads != 1 || arguments.Select(text => int.Parse(text, CultureInfo.InvariantCulture)).ToArray() is not [int first, int count])
        {
            await Console.Error.WriteLineAsync("Run the tests with ./test.sh or 'dotnet test'.");
            return 2;
        }

        int failures = 0;
        foreach (int seed in Enumerable.Range(first, count))
        {
            Timeline timeline = await Task.Run(() => EngineScenario.RunAsync(seed));
            failures += timeline.Violation is null ? 0 : 1;
            if (timeline.Violation is not null || count == 1)
            {
                Console.WriteLine($"{timeline}\nseed {seed}: {timeline.Violation ?? "passed"}\n");
            }
        }

        Console.WriteLine($"{count - failures} of {count} seeds passed");
        return failures == 0 ? 0 : 1;
    }
}
