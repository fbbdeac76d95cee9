using System.Globalization;

namespace NexaLoak.Orchestrator.Hosting;

/// <summary>The convention by which a process gives its lines a priority in systemd's journal: see sd-daemon(3).</summary>
internal static class Journal
{
    /// <summary>Whether standard output goes to the journal.</summary>
    public static bool HasOutput => IsConnected(descriptor: 1);

    /// <summary>Whether standard error goes to the journal.</summary>
    public static bool HasErrors => IsConnected(descriptor: 2);

    /// <summary>The prefix for a level. The journal removes it from the line.</summary>
    public static string Prefix(LogLevel level) =>
        level switch
        {
            LogLevel.Critical => "<2>",
            LogLevel.Error => "<3>",
            LogLevel.Warning => "<4>",
            LogLevel.Information => "<6>",
            _ => "<7>",
        };

    // The variable holds DEVICE:INODE. It is inherited by children whose output is redirected, so its presence is not enough.
    private static bool IsConnected(int descriptor) =>
        Environment.GetEnvironmentVariable("JOURNAL_STREAM")?.Split(':') is [_, var inode]
        && new FileInfo(string.Create(CultureInfo.InvariantCulture, $"/proc/self/fd/{descriptor}")).LinkTarget is { } target
        && target.EndsWith($":[{inode}]", StringComparison.Ordinal);
}
