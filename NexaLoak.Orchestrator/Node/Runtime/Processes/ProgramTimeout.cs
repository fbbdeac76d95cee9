namespace NexaLoak.Orchestrator.Processes;

/// <summary>The time limit for a short-lived program. It is extended while the program mostly waits for CPU.</summary>
internal static class ProgramTimeout
{
    /// <summary>The limit with all extensions.</summary>
    public static readonly TimeSpan Max = TimeSpan.FromMinutes(2);

    private static readonly TimeSpan Period = TimeSpan.FromSeconds(30);

    /// <summary>Waits for a program's exit code.</summary>
    /// <exception cref="OperatorException">The limit has passed.</exception>
    public static async Task<int> WaitAsync(
        string command,
        Task<int> exited,
        Func<CpuTime> readCpuTime,
        TimeProvider time,
        CancellationToken cancellationToken
    )
    {
        for (TimeSpan elapsed = Period; ; elapsed += Period)
        {
            try
            {
                return await exited.WaitAsync(Period, time, cancellationToken);
            }
            catch (TimeoutException error)
            {
                bool isStarved = readCpuTime().Waiting >= elapsed / 2;
                if (!isStarved || elapsed >= Max)
                {
                    string remedy = isStarved
                        ? "The machine lacks CPU. Try again when its load is lower."
                        : "Check the machine's load, memory and disk, and try again.";
                    throw new OperatorException($"'{command}' did not finish within {elapsed.TotalSeconds:0} s. {remedy}", error);
                }
            }
        }
    }
}
