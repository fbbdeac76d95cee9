namespace NexaLoak.Orchestrator.Providers.Reach;

/// <summary>A server that is to be tried.</summary>
/// <param name="Node">Its name.</param>
/// <param name="Address">Its public address.</param>
/// <param name="Port">TCP port of its VPN service.</param>
internal sealed record ReachTarget(string Node, string Address, int Port)
{
    /// <summary>The service's domain.</summary>
    public string Domain { get; init; } = "";

    /// <summary>Path of the page that takes more packets than a censor lets pass who freezes connections; empty where there is none behind TLS.</summary>
    public string Page { get; init; } = "";
}
