using System.Globalization;
using NexaLoak.Orchestrator.Processes;

namespace NexaLoak.Orchestrator.Features.Health.Checks;

/// <summary>Detects an engine at its limit of open files. It may still answer a probe, while users' connections fail.</summary>
internal static class OpenFilesCheck
{
    private const double MaxShare = 0.95;

    /// <summary>The problem and its remedy; empty if there is none.</summary>
    public static string Run(int pid, Func<int> countOpenFiles)
    {
        try
        {
            long limit = ReadNumber($"/proc/{pid}/limits", "Max open files");

            // The size of the kernel's table is an upper bound, which saves listing thousands of descriptors.
            return ReadNumber($"/proc/{pid}/status", "FDSize:") >= MaxShare * limit && countOpenFiles() >= MaxShare * limit
                ? $"The VPN engine has almost used up its limit of {limit} open files, so new connections may fail. "
                    + $"Raise LimitNOFILE of {DataPlaneClient.Unit}, or 'ulimit -n' for a node that you start yourself, and restart it."
                : "";
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or OperatorException)
        {
            // The engine or the data plane has failed, which has its own finding, or it has more privileges than the node.
            return "";
        }
    }

    // A missing line counts like "unlimited".
    private static long ReadNumber(string file, string label) =>
        File.ReadLines(file).FirstOrDefault(line => line.StartsWith(label, StringComparison.Ordinal)) is { } found
        && long.TryParse(found[label.Length..].TrimStart().Split(' ')[0], CultureInfo.InvariantCulture, out long number)
            ? number
            : long.MaxValue;
}
