using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Providers.Reach;

/// <summary>A server that is to be tried.</summary>
/// <param name="Node">Its name.</param>
/// <param name="Address">Its public address.</param>
/// <param name="Port">TCP port of its VPN service.</param>
internal sealed record ReachTarget(string Node, string Address, int Port)
{
    /// <summary>The evidence for a test in which not even TCP connects.</summary>
    public const string NoConnection = "no connection opens";

    /// <summary>For a comparison: whether one network's results so far call for it. Shared services skip it otherwise.</summary>
    public Func<IEnumerable<ReachSight>, bool>? IsNeeded { get; init; }

    /// <summary>Whether any HTTP response is a success, because another site may answer under this name.</summary>
    public bool AcceptsAnyPage { get; init; }

    /// <summary>The service's domain.</summary>
    public string Domain { get; init; } = "";

    /// <summary>Path of the page that takes more packets than a censor lets pass who freezes connections; empty where there is none behind TLS.</summary>
    public string Page { get; init; } = "";
}
