using System.Globalization;
using System.Runtime.CompilerServices;
using NexaLoak.Benchmarks.Consensus;
using Raft.Core.Consensus;

namespace NexaLoak.Tests.Core;

/// <summary>Counts the allocations of the commit path in a child process that runs this assembly with tiered compilation off.</summary>
/// <remarks>Unoptimized code boxes values, and on a loaded machine the runtime may not optimize it for minutes.</remarks>
internal static class OptimizedAllocations
{
    private const string Variable = "NEXALOAK_TEST_COMMANDS_PER_BATCH";
    private const int Batches = 1_000;
    private const int Rounds = 10;

    /// <summary>The bytes that a thousand batches allocate, in the best of ten rounds. The first rounds fill the caches.</summary>
    public static async Task<long> MeasureAsync(int commands)
    {
        ProgramResult run = await ProgramRun.RunCommandAsync([
            "env",
            $"{Variable}={commands}",
            "DOTNET_TieredCompilation=0",
            "DOTNET_ReadyToRun=0",
            "dotnet",
            "exec",
            typeof(OptimizedAllocations).Assembly.Location,
        ]);
        return long.Parse(run.Require(), CultureInfo.InvariantCulture);
    }

    [ModuleInitializer]
    internal static void RunWhenAsked()
    {
        if (int.TryParse(Environment.GetEnvironmentVariable(Variable), CultureInfo.InvariantCulture, out int commands))
        {
            // The thread starts to run when the initializer has ended, and keeps the process alive.
            new Thread(() => Console.WriteLine(Measure(commands))).Start();
        }
    }

    private static long Measure(int commands)
    {
        var cluster = new InMemoryCluster(new RaftOptions { LogCacheBytes = 10_000 });
        byte[] command = new byte[16];
        long least = long.MaxValue;
        for (int round = 0; round < Rounds && least > 0; round++)
        {
            long before = GC.GetAllocatedBytesForCurrentThread();
            for (int batch = 0; batch < Batches; batch++)
            {
                cluster.Commit(command, commands);
            }

            least = Math.Min(least, GC.GetAllocatedBytesForCurrentThread() - before);
        }

        return least;
    }
}
