using System.Collections.Frozen;
using System.Text.Json.Nodes;

namespace NexaLoak.Orchestrator.Xray.Config;

/// <summary>A row in the table of the transports of Xray and V2Ray.</summary>
/// <param name="Name">Its name in links.</param>
/// <param name="Aliases">Its other names.</param>
/// <param name="SettingsKeys">The keys of its settings. The first that a config has counts.</param>
internal sealed record Transport(string Name, string[] Aliases, params string[] SettingsKeys)
{
    private static readonly FrozenDictionary<string, Transport> ByName = (
        from transport in (Transport[])
            [
                new("tcp", ["raw", ""], "rawSettings", "tcpSettings"),
                new("ws", ["websocket"], "wsSettings") { IsHttp = true },
                new("httpupgrade", [], "httpupgradeSettings") { IsHttp = true },
                new("xhttp", ["splithttp"], "xhttpSettings", "splithttpSettings") { IsHttp = true, IsMultiplexed = true },
                new("grpc", ["gun"], "grpcSettings", "gunSettings") { IsHttp = true, IsMultiplexed = true },
                new("http", ["h2"], "httpSettings") { IsHttp = true, IsMultiplexed = true },
                new("kcp", ["mkcp"], "kcpSettings") { IsUdp = true },
                new("quic", [], "quicSettings") { IsUdp = true },
                new("hysteria", [], "hysteriaSettings") { IsUdp = true },
                new("domainsocket", ["ds"], "dsSettings"),
            ]
        from name in transport.Aliases.Append(transport.Name)
        select KeyValuePair.Create(name, transport)
    ).ToFrozenDictionary(StringComparer.OrdinalIgnoreCase);

    public bool IsUdp { get; private init; }

    /// <summary>Whether requests have HTTP headers, from which an engine may take the client's address.</summary>
    public bool IsHttp { get; private init; }

    /// <summary>Whether one TCP connection can carry the requests of several users.</summary>
    public bool IsMultiplexed { get; private init; }

    /// <summary>The transport for any spelling. An unknown one has only its name.</summary>
    public static Transport Named(string? name) =>
        ByName.TryGetValue(name ??= "", out Transport? known) ? known : new(name.ToLowerInvariant(), []);

    public JsonObject? SettingsIn(JsonObject stream) => SettingsKeys.Select(key => stream[key]).OfType<JsonObject>().FirstOrDefault();
}
