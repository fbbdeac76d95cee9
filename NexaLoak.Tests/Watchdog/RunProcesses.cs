using System.ComponentModel;
using System.Diagnostics;

namespace NexaLoak.Tests.Watchdog;

/// <summary>The processes that this test run started: its descendants, and daemons that inherited its environment.</summary>
internal sealed class RunProcesses
{
    private const string Variable = "TEST_RUN_MARKER";

    private readonly string _marker = Guid.NewGuid().ToString();

    public RunProcesses() => Environment.SetEnvironmentVariable(Variable, _marker);

    /// <summary>Kills them, and reports those that cannot be killed.</summary>
    public void KillAll(TextWriter errors)
    {
        foreach (Process process in Process.GetProcesses().Where(process => IsOurs(process.Id)))
        {
            try
            {
                process.Kill(entireProcessTree: true);
            }
            catch (Exception error) when (error is Win32Exception or AggregateException)
            {
                errors.WriteLine($"Process {process.Id} could not be killed: {error.Message}");
            }
        }
    }

    private bool IsOurs(int pid)
    {
        try
        {
            return File.ReadLines($"/proc/{pid}/status").Contains($"PPid:\t{Environment.ProcessId}")
                || File.ReadAllText($"/proc/{pid}/environ").Split('\0').Contains($"{Variable}={_marker}");
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            // The process has exited, or belongs to another user.
            return false;
        }
    }
}
