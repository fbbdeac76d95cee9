using System.ComponentModel;
using System.Diagnostics;
using System.Globalization;

namespace NexaLoak.Orchestrator.Processes;

/// <summary>Remembers a child on the disk, so that the next run of this program can end one that has outlived the last.</summary>
/// <param name="file">Where it is kept.</param>
internal sealed class ChildRecord(string file)
{
    // Of the fields behind the name in /proc/PID/stat.
    private const int State = 0, StartTime = 19;

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(20);

    /// <summary>Remembers a child in the place of the last one.</summary>
    public void Write(int pid)
    {
        try
        {
            File.WriteAllText(file, Identify(pid));
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            // A full disk must not keep the child from its work.
        }
    }

    /// <summary>Ends the child that was remembered, if it still runs.</summary>
    /// <exception cref="OperatorException">It can't be ended.</exception>
    public async Task EndAsync(CancellationToken cancellationToken)
    {
        string known = File.Exists(file) ? await File.ReadAllTextAsync(file, cancellationToken) : "";
        if (!int.TryParse(known.Split(' ')[0], NumberStyles.None, CultureInfo.InvariantCulture, out int pid) || Identify(pid) != known)
        {
            return;
        }

        try
        {
            using var leftover = Process.GetProcessById(pid);
            leftover.Kill();
        }
        catch (Exception error) when (error is ArgumentException or InvalidOperationException)
        {
            // It has just ended.
        }
        catch (Win32Exception error)
        {
            throw new OperatorException($"Process {pid}, left by an earlier run, cannot be stopped: {error.Message} Stop it manually.",
                error);
        }

        while (Identify(pid) == known)
        {
            await Task.Delay(Pause, cancellationToken);
        }
    }

    // A pid is given again, after a boot perhaps at the same time. Empty for a process that has ended, whether its parent has noticed or not.
    private static string Identify(int pid)
    {
        try
        {
            string stat = File.ReadAllText($"/proc/{pid}/stat");
            string[] fields = stat[(stat.LastIndexOf(')') + 2)..].Split(' ');
            return fields[State] is "Z" or "X" ? "" : $"{pid} {fields[StartTime]} {File.ReadAllText("/proc/sys/kernel/random/boot_id").Trim()}";
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return "";
        }
    }
}
