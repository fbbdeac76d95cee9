using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;

namespace NexaLoak.Orchestrator.Features.Vpn.Running;

/// <summary>
/// Keeps the engine within the server's memory. Go lets its heap grow to twice the live data, however little memory there is. A soft limit
/// makes it collect earlier, and costs CPU only when the heap gets near it.
/// </summary>
internal static class EngineMemory
{
    private const string Variable = "GOMEMLIMIT";
    private const int KilledExitCode = 137;
    private const ulong MinBytes = 16 << 20;

    // For the system, socket buffers and the fleet's other processes.
    private const long ReserveBytes = 200 << 20;
    private const double MinShare = 0.55;

    private static readonly string Typed = Environment.GetEnvironmentVariable(Variable)?.Trim() ?? "";

    /// <summary>Why the operator's limit is ignored; empty if it is not. A typo must not keep the engine from starting.</summary>
    public static string Warning { get; } =
        Typed.Length == 0 || Parse(Typed) is not null
            ? ""
            : $"{Variable}={Typed} is ignored, because it is not an amount of at least {ByteSize.Describe(MinBytes)}. "
                + "Write a value such as 200MB, and restart node and engine.";

    /// <summary>Adds the operator's limit, or else the default, to an engine's variables.</summary>
    public static Dictionary<string, string> Limit(Dictionary<string, string> variables) =>
        new(variables)
        {
            // The threshold is 90 % of the machine's memory, or of a container's limit.
            [Variable] = Parse(Typed) ?? LimitFor(GC.GetGCMemoryInfo().HighMemoryLoadThresholdBytes),
        };

    /// <summary>Converts an amount to Go's syntax. A Go program does not start with any other, such as "200MB".</summary>
    /// <returns><c>null</c> if it is no amount, or so small that the engine would do nothing but collect.</returns>
    public static string? Parse(string typed) =>
        (typed.Equals("off", StringComparison.OrdinalIgnoreCase) ? 0 : ByteSize.Read(typed) ?? ByteSize.Read($"{typed}B")) switch
        {
            0 => "off",
            >= MinBytes and var bytes => $"{bytes >> 20}MiB",
            _ => null,
        };

    public static string LimitFor(long usableBytes) => $"{Math.Max(usableBytes - ReserveBytes, (long)(usableBytes * MinShare)) >> 20}MiB";

    /// <summary>Why an engine has ended. One that was killed could not print a cause.</summary>
    public static string ExplainExit(int exitCode, string lastLine) =>
        exitCode == KilledExitCode
            ? "it was killed. If 'journalctl -k' shows that memory ran out, add memory or another server."
            : lastLine;
}
