using NexaLoak.Orchestrator.Fleet.Vpn;

namespace NexaLoak.Orchestrator.Fleet.Monitoring.Vitals;

/// <summary>What a server knows against its own engine. Each text is empty for no error.</summary>
/// <param name="Exit">Why it does not run, or has only just started again.</param>
/// <param name="NextStart">Why it would not start again.</param>
internal sealed record EngineErrors(string Exit, string NextStart)
{
    public static EngineErrors None { get; } = new("", "");

    /// <summary>This node's own.</summary>
    public static EngineErrors Of(VpnReport vpn) =>
        new(vpn.State is VpnServiceState.Stopped ? vpn.ProcessError : vpn.RecentExit, vpn.RestartError);
}
