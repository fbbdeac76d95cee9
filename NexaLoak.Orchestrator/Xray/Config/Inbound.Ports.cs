namespace NexaLoak.Orchestrator.Xray.Config;

// Where an inbound listens.
internal sealed partial record Inbound
{
    public Listener Listener => Listener.Parse(Json.Text("listen"));

    /// <summary>The ports as the operator wrote them, possibly with placeholders.</summary>
    public string PortText => $"{Json["port"]}";

    /// <summary>The same, or else the socket.</summary>
    public string PortOrSocket => $"{Json["port"] ?? Json["listen"]}";

    /// <summary>Whether all clients of its transport share one UDP socket.</summary>
    public bool IsUdp => Transport.IsUdp || (Transport.Name == "xhttp" && IsTls && SecuritySettings.List("alpn") is ["h3"]);

    /// <summary>Whether it listens on <c>tcp</c>, <c>udp</c> or both.</summary>
    public IEnumerable<string> Networks =>
        IsUdp || Protocol is "wireguard" or "hysteria" ? ["udp"]
        : Protocol == "shadowsocks" && Settings.List("network") is [_, ..] listed
            ? listed.Select(network => network.ToLowerInvariant()).Intersect(["tcp", "udp"])
        : ["tcp"];

    /// <summary>Its ports on each network. The engines ignore the port of a Unix socket.</summary>
    public PortRange[] Ports => Listener.IsSocket ? [] : [.. Networks.SelectMany(network => PortRange.Parse(network, PortText))];

    /// <summary>The port for clients, which is the first; <c>null</c> if it has none, or if V2Ray draws it.</summary>
    public int? FixedPort => Json.Section("allocate").Keyword("strategy") == "random" ? null : Ports.FirstOrDefault()?.First;

    /// <summary>Whether it listens on a port of <c>tcp</c> or <c>udp</c>, by default of either.</summary>
    public bool HasPort(int port, string? network = null) =>
        Ports.Any(range => range.Contains(port) && range.Protocol == (network ?? range.Protocol));
}
