namespace NexaLoak.Orchestrator.Processes;

/// <summary>How a program ended that was run to its end.</summary>
/// <param name="IsSuccess">Whether its exit code was 0.</param>
/// <param name="Lines">The last lines that it wrote.</param>
internal sealed record ProgramOutcome(bool IsSuccess, IReadOnlyList<string> Lines)
{
    /// <summary>Whether it ended with SIGKILL, and so has not finished its work.</summary>
    public bool WasKilled { get; private init; }

    /// <summary>The last line that is not empty. HAProxy ends with a summary, so that gets the cause before it.</summary>
    public string LastLine =>
        Lines.Select(line => line.Trim()).Where(line => line.Length > 0).TakeLast(2).ToArray() switch
        {
            [var cause, var last] when last.EndsWith("! Exiting.", StringComparison.Ordinal) => $"{cause} {last}",
            [.., var last] => last,
            _ => "it printed no output.",
        };

    /// <summary>The outcome with an exit code.</summary>
    public static ProgramOutcome Of(int code, IReadOnlyList<string> lines) =>
        new(code == 0, lines) { WasKilled = code == ExitStatus.Killed };

    /// <summary>Runs a program, and kills it after the <see cref="ProgramTimeout"/>.</summary>
    /// <exception cref="OperatorException">It can't be started, or did not end.</exception>
    public static async Task<ProgramOutcome> OfAsync(ChildLauncher launcher, IReadOnlyList<string> command, CancellationToken cancellationToken)
    {
        await using ChildProcess process = await launcher.StartAsync(command[0], command);
        int code = await ProgramTimeout.WaitAsync(
            string.Join(' ', command), process.Exited, () => CpuTime.Of(process.Pid), TimeProvider.System, cancellationToken);
        return Of(code, process.LastLines);
    }
}
