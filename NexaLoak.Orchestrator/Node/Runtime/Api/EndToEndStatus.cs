using NexaLoak.Orchestrator.Fleet.Health;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Api;

/// <summary>Sums up the requests that a server sends through its own VPN service.</summary>
internal static class EndToEndStatus
{
    /// <summary>A request through each checked inbound was answered.</summary>
    public const string Passed = "passed";

    /// <summary>All requests through one inbound failed.</summary>
    public const string Failed = "failed";

    /// <summary>The server has reported no request.</summary>
    public const string Unchecked = "unchecked";

    /// <summary>The word for a server's latest results.</summary>
    public static string Of(ServerChecks checks)
    {
        ILookup<string, CheckResult> inbounds = checks
            .Results.Where(result => result.IsRequest && result.Stage != CheckStage.Unchecked)
            .ToLookup(result => result.Inbound);
        return inbounds.Count == 0 ? Unchecked
            : inbounds.Any(results => results.All(result => result.IsFailure)) ? Failed
            : Passed;
    }
}
