using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Xray.Config;

namespace NexaLoak.Orchestrator.Features.Vpn.Connections;

/// <summary>On which local ports the socket of a logged request can be.</summary>
internal sealed class ListenerPorts
{
    private readonly (string Tag, bool IsForwardedFor, Func<int, bool> HasPort)[] _hiding;
    private readonly Func<int, bool> _all;
    private readonly Func<int, bool> _udp;
    private readonly string[] _udpTransports;

    /// <param name="root">The engine's config.</param>
    public ListenerPorts(JsonObject root)
    {
        (_all, _udp) = (InboundPorts.In(root), InboundPorts.In(root, "udp"));
        HasUdp = root.Inbounds.Any(inbound => inbound.Networks.Contains("udp"));
        _udpTransports = [.. root.Inbounds.Where(inbound => inbound.IsUdp).Select(inbound => inbound.Tag)];
        _hiding =
        [
            .. from inbound in root.Inbounds
            from listener in inbound.Outermost
            from isForwardedFor in (bool[])[true, false]
            where isForwardedFor ? inbound.Transport.IsHttp : listener.AcceptsProxyProtocol == true
            select (inbound.Tag, isForwardedFor, InboundPorts.Among(listener.Ports)),
        ];
    }

    /// <summary>Whether any inbound listens for UDP.</summary>
    public bool HasUdp { get; }

    /// <summary>Whether an inbound listens on a port.</summary>
    public bool Contains(int port) => _all(port);

    /// <summary>Whether an inbound listens on a UDP port.</summary>
    public bool ContainsUdp(int port) => _udp(port);

    /// <summary>Whether a request may have arrived over UDP.</summary>
    public bool MayBeUdp(AccessEntry entry) => entry.IsDatagram || _udpTransports.Any(tag => entry.Inbound is "" || entry.Inbound == tag);

    /// <summary>The ports on which a request may have arrived whose logged source is not its socket's peer.</summary>
    public IReadOnlyList<Func<int, bool>> Hiding(AccessEntry entry) =>
        [
            .. _hiding
                .Where(one =>
                    one.IsForwardedFor == (entry.Connection.Client.Port == 0) && (entry.Inbound is "" || entry.Inbound == one.Tag)
                )
                .Select(one => one.HasPort),
        ];
}
