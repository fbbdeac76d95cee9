using NexaLoak.Orchestrator.Fleet;

namespace NexaLoak.Orchestrator.Features;

/// <summary>The secrets that the VPN config needs: the certificates, the REALITY key and the config's own values. Thread-safe.</summary>
internal interface IRevisionSecrets
{
    /// <summary>Those that a server should use, by name, as far as this server can read them. An exit node knows only its own.</summary>
    /// <param name="server">The server.</param>
    /// <param name="fleet">The state to take them from; <c>null</c> for the current one.</param>
    IReadOnlyDictionary<string, string> On(string server, FleetData? fleet = null);
}
