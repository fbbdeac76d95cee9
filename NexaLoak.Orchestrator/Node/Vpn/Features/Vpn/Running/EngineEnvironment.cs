namespace NexaLoak.Orchestrator.Features.Vpn.Running;

/// <summary>The environment variables with which the node starts its engine.</summary>
internal static class EngineEnvironment
{
    private const string GoSettings = "GODEBUG";

    /// <summary>Those for an engine with this config.</summary>
    public static Dictionary<string, string> For(string configuration) =>
        new(EngineMemory.Limit(Splice.EnvironmentFor(configuration)))
        {
            // Go listens with Multipath TCP by default, which defeats the limit of the send queue. An inbound can still set tcpMptcp.
            [GoSettings] = $"multipathtcp=0,{Environment.GetEnvironmentVariable(GoSettings)}".TrimEnd(','),
        };
}
