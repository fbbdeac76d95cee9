namespace NexaLoak.Orchestrator.Processes;

/// <summary>Describes how a process ended.</summary>
internal static class ExitStatus
{
    /// <summary>The exit code after SIGKILL.</summary>
    public const int Killed = SignalBase + 9;

    // Like a shell, .NET reports a fatal signal as this plus the signal's number.
    private const int SignalBase = 128;

    /// <summary>For example "exit code 1", or "exit code 139 (SIGSEGV)".</summary>
    public static string Describe(int code) => SignalOf(code) is { } signal ? $"exit code {code} ({signal})" : $"exit code {code}";

    private static string? SignalOf(int code) =>
        (code - SignalBase) switch
        {
            4 => "SIGILL",
            6 => "SIGABRT",
            7 => "SIGBUS",
            9 => "SIGKILL",
            11 => "SIGSEGV",
            15 => "SIGTERM",
            > 0 and <= 64 and var number => $"signal {number}",
            _ => null,
        };
}
