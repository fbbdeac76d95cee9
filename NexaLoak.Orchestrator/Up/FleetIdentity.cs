using System.Net;

namespace NexaLoak.Orchestrator.Up;

/// <summary>The fleet that a <see cref="FleetDirectory"/> was written for.</summary>
/// <param name="Cluster">The cluster's ID.</param>
/// <param name="Domain">The domain in the founder's files; <c>null</c> if the directory has none.</param>
/// <param name="Founder">The founder's address; <c>null</c> likewise.</param>
internal sealed record FleetIdentity(string Cluster, string? Domain, IPAddress? Founder)
{
    /// <summary>The VPN port in the founder's files; <c>null</c> likewise.</summary>
    public int? VpnPort { get; init; }
}
