using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Features.Subscriptions;
using NexaLoak.Orchestrator.Features.Users.Links;
using NexaLoak.Orchestrator.Features.Vpn.Documents;
using NexaLoak.Orchestrator.Features.Vpn.Merging;

namespace NexaLoak.Orchestrator.Features.Users;

/// <summary>How connections reach an inbound, which decides what the access log says about their source.</summary>
/// <param name="Inbound">The inbound.</param>
/// <param name="Fallbacks">The fallbacks and the REALITY settings that lead to it, each with the inbound that has it.</param>
internal sealed record InboundPath(JsonObject Inbound, IReadOnlyList<(JsonObject Front, JsonObject Fallback)> Fallbacks)
{
    /// <summary>The key by which an inbound expects the PROXY protocol, in <c>sockopt</c> or in its transport's settings.</summary>
    public const string AcceptProxyProtocol = "acceptProxyProtocol";

    // A fallback that passes through the node keeps the operator's destination under the second key.
    private static readonly string[] DestinationKeys = ["dest", GateFallback.Otherwise];

    /// <summary>The inbounds whose sockets clients or proxies connect to.</summary>
    public IReadOnlyList<JsonObject> Listeners => Fallbacks.Count == 0 ? [Inbound] : [.. Fallbacks.Select(one => one.Front).Distinct()];

    /// <summary>The transport, by one name for all its spellings.</summary>
    public string Network =>
        (Stream?.Text("method") ?? Stream?.Text("network"))?.ToLowerInvariant() switch
        {
            null or "" or "raw" => "tcp",
            "websocket" => "ws",
            "splithttp" => "xhttp",
            "mkcp" => "kcp",
            "h2" => "http",
            "gun" => "grpc",
            "ds" => "domainsocket",
            var other => other,
        };

    /// <summary>Whether one TCP connection can carry the requests of several users.</summary>
    public bool IsMultiplexed => Network is "xhttp" or "grpc" or "http";

    /// <summary>Whether requests have HTTP headers, from which an engine may take the client's address.</summary>
    public bool IsHttp => IsMultiplexed || Network is "ws" or "httpupgrade";

    /// <summary>Whether all clients share one UDP socket.</summary>
    public bool IsUdp =>
        Network is "kcp" or "quic" or "hysteria" || (Network == "xhttp" && (Stream?["tlsSettings"] as JsonObject)?.List("alpn") is ["h3"]);

    /// <summary>Whether the config names headers that make Xray believe <c>X-Forwarded-For</c>.</summary>
    public bool TrustsForwardedFor => (Stream?["sockopt"] as JsonObject)?.List("trustedXForwardedFor") is { Count: > 0 };

    private JsonObject? Stream => Inbound["streamSettings"] as JsonObject;

    /// <summary>The paths of all inbounds of a VPN config or of an engine's config.</summary>
    public static IReadOnlyList<InboundPath> In(JsonObject root) => [.. Objects(root["inbounds"]).Select(inbound => Of(root, inbound))];

    /// <summary>The path of one inbound.</summary>
    public static InboundPath Of(JsonObject root, JsonObject inbound)
    {
        (string listen, string port) = (inbound.Text("listen") ?? "", $"{inbound["port"]}");
        string[] places = IsUnix(inbound)
            ? [listen.Split(',')[0]]
            : [port, $"{listen}:{port}", $"127.0.0.1:{port}", $"localhost:{port}", $"[::1]:{port}"];
        return new InboundPath(
            inbound,
            [
                .. from front in Objects(root["inbounds"])
                where front != inbound
                from fallback in Objects((front["settings"] as JsonObject)?["fallbacks"])
                where DestinationKeys.Any(key => $"{fallback[key]}" is { Length: > 0 } place && places.Contains(place))
                select (front, fallback),
                .. from front in Objects(root["inbounds"])
                where IsLocal(inbound) && RealityTarget.InboundOf(root, front) == inbound
                select (front, SecurityReader.SettingsOf(front)),
            ]
        );
    }

    /// <summary>Whether an inbound listens on a Unix socket.</summary>
    public static bool IsUnix(JsonObject inbound) => inbound.Text("listen") is ['/' or '@', ..];

    /// <summary>Whether only programs on the same machine can connect to an inbound.</summary>
    public static bool IsLocal(JsonObject inbound) => IsUnix(inbound) || inbound.Text("listen") is "127.0.0.1" or "::1" or "localhost";

    /// <summary>Whether the VPN config says that clients reach an inbound at another address, that of a proxy.</summary>
    public static bool HasPublicAddress(JsonObject inbound) =>
        ClientPath.ProxyOf(inbound) is not null || ClientPath.Of(inbound).Any(path => path.Security is not null);

    /// <summary>Whether an inbound expects the PROXY protocol; <c>null</c> if it does not say.</summary>
    public static bool? AcceptsProxyProtocol(JsonObject inbound) =>
        (inbound["streamSettings"] as JsonObject ?? [])
            .Select(part => (part.Value as JsonObject)?[AcceptProxyProtocol])
            .Max(value => value is null ? (bool?)null : value.ToString() == "true");

    private static IEnumerable<JsonObject> Objects(JsonNode? list) => (list as JsonArray ?? []).OfType<JsonObject>();
}
