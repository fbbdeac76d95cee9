using System.Globalization;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Fleet.Users;

namespace NexaLoak.Orchestrator.Xray.Config;

/// <summary>Where a VPN config serves subscriptions, or why it does not. Exactly one of the two is <c>null</c>.</summary>
/// <param name="Port">The port in subscription URLs.</param>
/// <param name="Problem">Why there is none, and the remedy.</param>
internal sealed record SubscriptionPort(int? Port, string? Problem)
{
    /// <summary>What a server needs for subscriptions and the site; the end of a sentence.</summary>
    public const string ChildRequirement =
        "\"run\": \"child\" under \"vpn\" in nexaloak.json, and a data directory of at most 90 characters.";

    /// <summary>The remedy for a config in which no web request reaches the node.</summary>
    public const string Remedy =
        "Add \"nexaloak\": { \"site\": { \"port\": 2053 } } to the VPN config, or give REALITY \"target\": \"${site}\" and "
        + "\"serverNames\": [\"${domain}\"]; then run 'nexaloak vpn set FILE'.";

    /// <summary>The result on a server whose node does not run the engine.</summary>
    public static SubscriptionPort NotRunByNode { get; } = new(null, $"The node serves subscriptions only with {ChildRequirement}");

    /// <summary>Why some clients get no subscription on that port, and the remedy; <c>null</c> if all do.</summary>
    public string? Conflict { get; private init; }

    /// <summary>Finds it: a pure function.</summary>
    /// <param name="document">The operator's config with its <c>nexaloak</c> keys, with or without its placeholders filled in.</param>
    /// <param name="run">Who runs the server's engine.</param>
    /// <param name="vpnPort">Its <c>vpn.port</c>.</param>
    /// <param name="address">The server's address.</param>
    public static SubscriptionPort Of(JsonObject document, VpnRun run, int vpnPort, string address) =>
        run is not VpnRun.Child ? NotRunByNode
        : WebPort.In(document, vpnPort, address).FirstOrDefault(one => one is { Port: > 0, IsPublic: true, HasSubscriptions: true })
            is { } found
            ? new SubscriptionPort(found.Port, null) { Conflict = ConflictOn(found) }
        : new SubscriptionPort(null, $"No public inbound has VLESS or Trojan over TCP with TLS, or REALITY with the node's site. {Remedy}");

    /// <summary>A user's subscription URL at a domain; empty if there is none.</summary>
    public string UrlOf(FleetUser user, string domain) =>
        Port is null
            ? ""
            : string.Create(CultureInfo.InvariantCulture, $"https://{domain}{(Port == 443 ? "" : $":{Port}")}/{user.SubscriptionToken}");

    private static string? ConflictOn(WebPort port) =>
        port.Http2Rival is null
            ? null
            : $"On port {port.Port} the fallback to {port.Http2Rival} takes HTTP/2, so browsers and most apps get no subscription. "
                + "Remove \"h2\" from alpn, or make \"${site}\" the fallback and name your web server in nexaloak.site.decoy.";
}
