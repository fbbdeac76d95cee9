using System.Globalization;

namespace NexaLoak.Benchmarks.Servers;

/// <summary>Reads the kernel's files that have a name and a number on each line.</summary>
internal static class Counters
{
    public static long Read(string file, string name) =>
        long.Parse(
            File.ReadLines(file).Select(line => line.Split(' ')).First(fields => fields[0] == name)[1],
            CultureInfo.InvariantCulture
        );
}
