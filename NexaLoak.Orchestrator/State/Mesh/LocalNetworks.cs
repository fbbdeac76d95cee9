using System.Net;

namespace NexaLoak.Orchestrator.Fleet.Mesh;

/// <summary>The networks that routers have behind them (RFC 1918 and 6598): a server can send its neighbours' packets to no other.</summary>
internal static class LocalNetworks
{
    /// <summary>Whether a text is an IPv4 address in one. The mesh's own are not: a link can't lead through itself.</summary>
    public static bool Contains(string address) => FleetRules.IsAddress(address)
        && IPAddress.Parse(address).GetAddressBytes() is [10, not (77 or 78), ..] or [100, >= 64 and < 128, ..] or [172, >= 16 and < 32, ..] or [192, 168, ..];
}
