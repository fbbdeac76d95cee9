using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Features.Vpn.Documents;
using NexaLoak.Orchestrator.Features.Vpn.Firewall;
using NexaLoak.Orchestrator.Features.Vpn.Merging;

namespace NexaLoak.Orchestrator.Features.Users;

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
        HasUdp = InboundPath.In(root).Any(path => PublicPorts.NetworksOf(path.Inbound).Contains("udp"));
        _udpTransports = [.. InboundPath.In(root).Where(path => path.IsUdp).Select(path => path.Inbound.Text("tag") ?? "")];
        _hiding =
        [
            .. from path in InboundPath.In(root)
            from listener in path.Listeners
            from isForwardedFor in (bool[])[true, false]
            where isForwardedFor ? path.IsHttp : InboundPath.AcceptsProxyProtocol(listener) == true
            select (path.Inbound.Text("tag") ?? "", isForwardedFor, PortsOf(listener)),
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

    private static Func<int, bool> PortsOf(JsonObject inbound) =>
        InboundPorts.In(new JsonObject { ["inbounds"] = new JsonArray(new JsonObject { ["port"] = inbound["port"]?.DeepClone() }) });
}
