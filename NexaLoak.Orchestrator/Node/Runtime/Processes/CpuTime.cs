using System.Globalization;

namespace NexaLoak.Orchestrator.Processes;

/// <summary>How long the threads of a process have run, and how long they were ready to run but got no CPU.</summary>
internal readonly record struct CpuTime(TimeSpan Running, TimeSpan Waiting)
{
    /// <summary>Reads Linux's counters. Waiting includes the time that a CPU quota withholds. Both are zero if there are none.</summary>
    public static CpuTime Of(int pid)
    {
        try
        {
            long[][] threads = [.. Directory.EnumerateDirectories($"/proc/{pid}/task").Select(thread => Numbers($"{thread}/schedstat"))];
            return new(Total(0), Total(1));

            TimeSpan Total(int field) => TimeSpan.FromTicks(threads.Sum(thread => thread[field]) / TimeSpan.NanosecondsPerTick);
        }
        catch (IOException)
        {
            // The process has ended, or the kernel has no scheduler statistics.
            return default;
        }
    }

    private static long[] Numbers(string file) =>
        [.. File.ReadAllText(file).Split(' ').Select(number => long.Parse(number, CultureInfo.InvariantCulture))];
}
