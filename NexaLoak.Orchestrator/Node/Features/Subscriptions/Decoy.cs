using System.Globalization;
using System.Net;
using System.Net.Sockets;

namespace NexaLoak.Orchestrator.Features.Subscriptions;

/// <summary>What the operator's document has for whoever comes to an inbound and is no user: a website, as a rule.</summary>
/// <param name="Port">The inbound's port.</param>
/// <param name="Place">Where it is, as V2Ray writes it; empty for nowhere.</param>
/// <param name="Version">In which version of the PROXY protocol it wants to hear who comes; 0 for none.</param>
internal sealed record Decoy(string Port, string Place, int Version)
{
    /// <summary>Where it is; <c>null</c> for nowhere.</summary>
    public EndPoint? EndPoint => Place.Length == 0 ? null
        : Place[0] is '/' or '@' ? new UnixDomainSocketEndPoint(Place[0] == '@' ? $"\0{Place[1..]}" : Place)
        : ushort.TryParse(Place, NumberStyles.None, CultureInfo.InvariantCulture, out ushort port) ? new IPEndPoint(IPAddress.Loopback, port)
        : IPEndPoint.TryParse(Place, out IPEndPoint? address) ? address
        : new DnsEndPoint(Place[..Place.LastIndexOf(':')], int.Parse(Place[(Place.LastIndexOf(':') + 1)..], CultureInfo.InvariantCulture));
}
