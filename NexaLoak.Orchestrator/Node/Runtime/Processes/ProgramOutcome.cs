namespace NexaLoak.Orchestrator.Processes;

/// <summary>How a program ended that was run to its end.</summary>
/// <param name="IsSuccess">Whether its exit code was 0.</param>
/// <param name="Lines">The last lines that it wrote.</param>
internal sealed record ProgramOutcome(bool IsSuccess, IReadOnlyList<string> Lines)
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    /// <summary>The last line that is not empty.</summary>
    public string LastLine => Lines.LastOrDefault(line => line.Trim().Length > 0)?.Trim() ?? "it printed no output.";

    /// <summary>Runs a program; one that does not end in 30 s is killed.</summary>
    /// <exception cref="OperatorException">It can't be started, or did not end.</exception>
    public static async Task<ProgramOutcome> OfAsync(ChildLauncher launcher, IReadOnlyList<string> command, CancellationToken cancellationToken)
    {
        await using ChildProcess process = await launcher.StartAsync(command[0], command);
        try
        {
            int code = await process.Exited.WaitAsync(Patience, cancellationToken);
            return new ProgramOutcome(code == 0, process.LastLines);
        }
        catch (TimeoutException error)
        {
            throw new OperatorException(
                $"'{string.Join(' ', command)}' did not finish within {Patience.TotalSeconds:0} s. "
                    + $"Check whether the machine is overloaded. If it is, try again when its load is lower.", error);
        }
    }
}
