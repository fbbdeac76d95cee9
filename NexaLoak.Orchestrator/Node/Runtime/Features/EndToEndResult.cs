namespace NexaLoak.Orchestrator.Features;

/// <summary>The outcome of one request through this server's VPN engine.</summary>
/// <param name="Inbound">The inbound's tag, its protocol and port, or the ID of one of its paths.</param>
/// <param name="Target">The URL that was requested, or <c>certificate</c> or <c>certificate chain</c> for the checks of those.</param>
/// <param name="Failure">The stage that failed and the reason, on one line. Empty if the request succeeded.</param>
internal sealed record EndToEndResult(string Inbound, string Target, string Failure)
{
    /// <summary>Whether the server still serves its users despite the failure.</summary>
    public bool IsAdvisory { get; init; }
}
