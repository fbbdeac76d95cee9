namespace NexaLoak.Orchestrator.Features.Vpn.Running;

/// <summary>
/// Keeps the engine within the server's memory. Go lets its heap grow to twice the live data, however little memory there is. A soft limit
/// makes it collect earlier, and costs CPU only when the heap gets near it.
/// </summary>
internal static class EngineMemory
{
    private const string Variable = "GOMEMLIMIT";
    private const int KilledExitCode = 137;

    // For the system, socket buffers and the fleet's other processes.
    private const long ReserveBytes = 200 << 20;
    private const double MinShare = 0.55;

    /// <summary>Adds the limit to an engine's variables, unless the operator has set one.</summary>
    public static Dictionary<string, string> Limit(Dictionary<string, string> variables) =>
        new(variables)
        {
            // The threshold is 90 % of the machine's memory, or of a container's limit.
            [Variable] = Environment.GetEnvironmentVariable(Variable) ?? LimitFor(GC.GetGCMemoryInfo().HighMemoryLoadThresholdBytes),
        };

    public static string LimitFor(long usableBytes) => $"{Math.Max(usableBytes - ReserveBytes, (long)(usableBytes * MinShare)) >> 20}MiB";

    /// <summary>Why an engine has ended. One that was killed could not print a cause.</summary>
    public static string ExplainExit(int exitCode, string lastLine) =>
        exitCode == KilledExitCode
            ? "it was killed. If 'journalctl -k' shows that memory ran out, add memory or another server."
            : lastLine;
}
