namespace NexaLoak.Orchestrator.Features.Mesh;

/// <summary>The addresses at which another server's end of a link may be found.</summary>
internal enum PlaceKind
{
    /// <summary>The one behind a router that both share: many routers don't send back in what comes from inside for their public address.</summary>
    Local,

    /// <summary>Its public IPv4 address, or its router's.</summary>
    Ipv4,

    /// <summary>Its IPv6 address.</summary>
    Ipv6,
}
