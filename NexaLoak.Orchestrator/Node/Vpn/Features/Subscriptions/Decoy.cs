using System.Net;
using System.Net.Sockets;
using System.Text;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Xray.Config;
using NexaLoak.Orchestrator.Xray.Server;

namespace NexaLoak.Orchestrator.Features.Subscriptions;

/// <summary>What the operator's document has for whoever comes to an inbound and is no user: a website, as a rule.</summary>
/// <param name="Ports">The inbound's ports.</param>
/// <param name="Place">Where it is, as V2Ray writes it; empty for nowhere.</param>
/// <param name="Version">In which version of the PROXY protocol it wants to hear who comes; 0 for none.</param>
internal sealed record Decoy(PortRange[] Ports, string Place, int Version)
{
    /// <summary>Where it is; <c>null</c> for nowhere.</summary>
    public EndPoint? EndPoint => new Destination(Place) switch
    {
        { Host.IsSocket: true } => OfPath(Place[0] == '@' ? $"\0{Place[1..]}" : Place),
        { Port: 0 } => null,
        { Host.OwnAddress: { } address } place => new IPEndPoint(address, place.Port),
        var place => new DnsEndPoint(place.Host.Text, place.Port),
    };

    /// <summary>Where a configuration leads everybody else, for each inbound that has a fallback to the node.</summary>
    public static IReadOnlyList<Decoy> In(JsonObject root) =>
    [
        .. from inbound in root.Inbounds
           from fallback in inbound.Fallbacks
           where fallback.ContainsKey(GateFallback.Otherwise)
           let front = new Front(inbound, fallback)
           select new Decoy(inbound.Ports, front.Destination.Text, front.ProxyVersion),
    ];

    // The address of a Unix socket has room for 108 bytes, and a path ends with a null.
    private static UnixDomainSocketEndPoint? OfPath(string path) =>
        Encoding.UTF8.GetByteCount(path) + (path[0] == '\0' ? 0 : 1) <= 108 ? new UnixDomainSocketEndPoint(path) : null;
}
