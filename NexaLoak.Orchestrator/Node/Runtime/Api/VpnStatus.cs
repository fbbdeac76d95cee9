namespace NexaLoak.Orchestrator.Api;

/// <summary>The VPN service of the asked node, and the fleet's document for all of them.</summary>
/// <param name="State"><c>elsewhere</c> when the node does not run it, <c>unconfigured</c>, <c>running</c> or <c>stopped</c>.</param>
/// <param name="Text">The same in words.</param>
/// <param name="Engine">What serves, such as "V2Ray 4.34.0"; <c>null</c> while that is not known.</param>
/// <param name="DocumentVersion">Version of the document that it serves by; 0 while the node has not taken one in since its start.</param>
/// <param name="Error">Why it does not run, or not by the newest document; <c>null</c> when all is well.</param>
/// <param name="Document">The newest document; <c>null</c> before the first.</param>
internal sealed record VpnStatus(string State, string Text, string? Engine, ulong DocumentVersion, string? Error, VpnDocumentStatus? Document)
{
    /// <summary>A crash in the last 24 hours, or an ignored setting; <c>null</c> for none.</summary>
    public string? Warning { get; init; }

    /// <summary>How many users the fleet has, those whose time is over among them.</summary>
    public int Users { get; init; }

    /// <summary>What passes through the fleet; <c>null</c> before anything was counted.</summary>
    public TrafficStatus? Traffic { get; init; }
}
