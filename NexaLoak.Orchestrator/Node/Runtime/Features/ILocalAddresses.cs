using System.Net;

namespace NexaLoak.Orchestrator.Features;

/// <summary>Reads the addresses of this machine's network interfaces. Thread-safe.</summary>
internal interface ILocalAddresses
{
    /// <summary>The IPv4 and IPv6 addresses as of now.</summary>
    IReadOnlyList<LocalAddress> Read();
}

/// <summary>An address of this machine, and whether its interface has a default route.</summary>
internal sealed record LocalAddress(IPAddress Address, bool HasGateway);
