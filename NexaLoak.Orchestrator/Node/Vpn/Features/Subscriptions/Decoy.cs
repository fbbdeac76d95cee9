using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Text;

namespace NexaLoak.Orchestrator.Features.Subscriptions;

/// <summary>What the operator's document has for whoever comes to an inbound and is no user: a website, as a rule.</summary>
/// <param name="Port">The inbound's port.</param>
/// <param name="Place">Where it is, as V2Ray writes it; empty for nowhere.</param>
/// <param name="Version">In which version of the PROXY protocol it wants to hear who comes; 0 for none.</param>
internal sealed record Decoy(string Port, string Place, int Version)
{
    /// <summary>Where it is; <c>null</c> for nowhere.</summary>
    public EndPoint? EndPoint => Place.Length == 0 ? null
        : Place[0] is '/' or '@' ? OfPath(Place[0] == '@' ? $"\0{Place[1..]}" : Place)
        : ushort.TryParse(Place, NumberStyles.None, CultureInfo.InvariantCulture, out ushort port) ? new IPEndPoint(IPAddress.Loopback, port)
        : IPEndPoint.TryParse(Place, out IPEndPoint? address) ? address
        : Place.LastIndexOf(':') is > 0 and var colon && ushort.TryParse(Place.AsSpan(colon + 1), CultureInfo.InvariantCulture, out port)
            ? new DnsEndPoint(Place[..colon], port)
        : null;

    // The address of a Unix socket has room for 108 bytes, and a path ends with a null.
    private static UnixDomainSocketEndPoint? OfPath(string path) =>
        Encoding.UTF8.GetByteCount(path) + (path[0] == '\0' ? 0 : 1) <= 108 ? new UnixDomainSocketEndPoint(path) : null;
}
