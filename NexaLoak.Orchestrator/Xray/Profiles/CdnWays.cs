using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Xray.Links;

namespace NexaLoak.Orchestrator.Xray.Profiles;

/// <summary>The ways through Cloudflare, for users whose network keeps them from all servers: pure functions.</summary>
internal static class CdnWays
{
    // Cloudflare carries requests, no bare connections, and takes them at these ports only.
    private static readonly string[] Networks = ["ws", "httpupgrade", "xhttp"];
    private static readonly int[] Ports = [443, 2053, 2083, 2087, 2096, 8443];

    /// <summary>Why a config offers no way through Cloudflare, and what would.</summary>
    public static string NoneQualifies { get; } =
        "No inbound of the VPN config can use this name, so subscriptions gain no entry. Add an inbound with WebSocket, HTTPUpgrade or "
        + $"XHTTP over ordinary TLS (not REALITY) on one of the ports {string.Join(", ", Ports)}, and set it with 'nexaloak vpn set FILE'.";

    /// <summary>Whether Cloudflare can carry an entry.</summary>
    public static bool CanCarry(ClientServer way) =>
        way is { HasFixedHost: false, IsDatagram: false, Security: "tls" } && Networks.Contains(way.Network) && Ports.Contains(way.Port);

    /// <summary>Adds them: last, or first when no server is known to be reached otherwise.</summary>
    /// <param name="direct">The direct ways to all servers.</param>
    /// <param name="obstacles">What is in the way to each server.</param>
    /// <param name="name">The name that leads through Cloudflare; empty for none.</param>
    public static IReadOnlyList<ClientServer> Add(IReadOnlyList<ClientServer> direct, IEnumerable<ReachClass> obstacles, string name)
    {
        ClientServer[] through = name.Length == 0 ? [] :
        [
            .. direct.Where(CanCarry)
                .DistinctBy(way => (way.Protocol, way.Network, way.Path, way.Port))
                .Select(way => way with
                {
                    Location = "CDN", Host = name, ServerName = name, RequestHost = name,
                    Fingerprint = way.ConfiguredFingerprint ?? Fingerprints.Default,
                }),
        ];
        return obstacles.Any(obstacle => obstacle is ReachClass.Ok or ReachClass.Unknown) ? [.. direct, .. through] : [.. through, .. direct];
    }
}
