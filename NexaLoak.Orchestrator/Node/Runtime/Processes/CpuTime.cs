using System.Globalization;

namespace NexaLoak.Orchestrator.Processes;

/// <summary>How long the threads of a process have run, and how long they were ready to run but got no CPU.</summary>
/// <param name="Running">The sum over its threads.</param>
/// <param name="Waiting">The same, with the time that a CPU quota withholds.</param>
/// <param name="Stolen">What the hypervisor has withheld from the whole machine.</param>
internal readonly record struct CpuTime(TimeSpan Running, TimeSpan Waiting, TimeSpan Stolen)
{
    // The first line of /proc/stat counts in hundredths of a second.
    private const int StealField = 8;
    private const int MillisecondsPerTick = 10;

    /// <summary>Reads Linux's counters. All are zero if there are none.</summary>
    public static CpuTime Of(int pid)
    {
        try
        {
            long[][] threads = [.. Directory.EnumerateDirectories($"/proc/{pid}/task").Select(thread => Numbers($"{thread}/schedstat"))];
            string steal = File.ReadLines("/proc/stat").First().Split(' ', StringSplitOptions.RemoveEmptyEntries)[StealField];
            return new(
                Total(0),
                Total(1),
                TimeSpan.FromMilliseconds(long.Parse(steal, CultureInfo.InvariantCulture) * MillisecondsPerTick)
            );

            TimeSpan Total(int field) => TimeSpan.FromTicks(threads.Sum(thread => thread[field]) / TimeSpan.NanosecondsPerTick);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            // The process has ended or is hidden, or the kernel has no scheduler statistics.
            return default;
        }
    }

    private static long[] Numbers(string file) =>
        [.. File.ReadAllText(file).Split(' ').Select(number => long.Parse(number, CultureInfo.InvariantCulture))];
}
