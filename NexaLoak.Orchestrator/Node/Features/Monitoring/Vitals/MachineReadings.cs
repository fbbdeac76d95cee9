using System.Globalization;

namespace NexaLoak.Orchestrator.Features.Monitoring.Vitals;

/// <summary>Reads what Linux says of the machine: pure functions.</summary>
internal static class MachineReadings
{
    private const int Whole = 1_000;

    // In the first line of /proc/stat: user, nice, system, idle, iowait, ...
    private const int IdleField = 4, WaitField = 5;

    /// <summary>How long the processors were busy and there, in ticks since the start of the system, by the first line of <c>/proc/stat</c>.</summary>
    public static (long Busy, long All) Processor(string line)
    {
        string[] fields = line.Split(' ', StringSplitOptions.RemoveEmptyEntries);

        // Guests' time counts as the user's already.
        long[] ticks = [.. fields.Skip(1).Take(8).Select(field => long.Parse(field, CultureInfo.InvariantCulture))];
        long idle = ticks[IdleField - 1] + ticks[WaitField - 1];
        return (ticks.Sum() - idle, ticks.Sum());
    }

    /// <summary>Thousandths of the memory that programs have, by the lines of <c>/proc/meminfo</c>.</summary>
    public static uint Memory(IEnumerable<string> lines)
    {
        Dictionary<string, long> sizes = lines.Select(line => line.Split([':', ' '], StringSplitOptions.RemoveEmptyEntries)).Where(fields => fields.Length > 1)
            .ToDictionary(fields => fields[0], fields => long.Parse(fields[1], CultureInfo.InvariantCulture));
        return (uint)(Whole - (Whole * sizes["MemAvailable"] / sizes["MemTotal"]));
    }

    /// <summary>Thousandths of the processors that were busy between two readings.</summary>
    public static uint Share((long Busy, long All) before, (long Busy, long All) now) =>
        now.All <= before.All ? 0 : (uint)Math.Clamp(Whole * (now.Busy - before.Busy) / (now.All - before.All), 0, Whole);
}
