namespace NexaLoak.Tests.Support;

/// <summary>strace on a running process, where it lets system calls fail.</summary>
internal static class Strace
{
    /// <summary>The command line that runs a program under strace. Ignores the test where strace can't be had.</summary>
    public static IReadOnlyList<string> Running(string folder, IReadOnlyList<string> options)
    {
        string[] words = [Prerequisites.Program("strace"), "-f", "-qq", "-o", Path.Combine(folder, "calls"), .. options];
        ProgramResult trial = ProgramRun.RunCommandAsync([.. words, "true"]).GetAwaiter().GetResult();
        Prerequisites.Require(trial.ExitCode == 0, "ptrace", trial.ErrorText);
        return words;
    }

    /// <summary>Returns when all threads of the process are under its control. Ignores the test where strace can't be had.</summary>
    /// <param name="process">Id of the process.</param>
    /// <param name="folder">A folder for what it writes.</param>
    /// <param name="options">What to trace and to change.</param>
    public static ProgramRun Attach(int process, string folder, IReadOnlyList<string> options)
    {
        // Its messages go to standard output, to be read line by line.
        string[] words = [Prerequisites.Program("strace"), "-f", "-o", Path.Combine(folder, "calls"), .. options, "-p", $"{process}"];
        ProgramRun strace = ProgramRun.StartCommand(["sh", "-c", "exec \"$@\" 2>&1", "sh", .. words]);
        string line = strace.ReadLineAsync().GetAwaiter().GetResult() ?? "";
        if (!line.Contains("attached", StringComparison.Ordinal))
        {
            strace.Dispose();
            throw Prerequisites.Missing("ptrace", line);
        }

        return strace;
    }
}
