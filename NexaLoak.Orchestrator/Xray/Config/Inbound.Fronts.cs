using System.Text.Json.Nodes;

namespace NexaLoak.Orchestrator.Xray.Config;

// What stands in front of an inbound, and what stands behind it.
internal sealed partial record Inbound
{
    /// <summary>Stands for the node's site, as a fallback's destination or REALITY's target.</summary>
    public const string OwnSite = "${" + Placeholders.Site + "}";

    /// <summary>Where an engine's config keeps the operator's target, if the site stands in front of that. Engines ignore it.</summary>
    public const string OperatorsTarget = "nexaloakTarget";

    public const string AcceptProxyProtocol = "acceptProxyProtocol";

    public IEnumerable<JsonObject> Fallbacks => Settings.Objects("fallbacks");

    /// <summary>Xray refuses fallbacks together with VLESS encryption, and no web request gets past REALITY or an HTTP header.</summary>
    public bool CanFallBack =>
        Protocol is "vless" or "trojan" && IsPlainTcp && Security is "none" or "tls" && Settings.Keyword("decryption") is "" or "none";

    /// <summary>The key of REALITY's target. Xray prefers the newer name.</summary>
    public string TargetKey => Reality?["target"] is null ? "dest" : "target";

    /// <summary>Where the operator has REALITY pass the clients that it does not admit; <c>null</c> without REALITY.</summary>
    public string? Target => (Reality?[OperatorsTarget] ?? Reality?[TargetKey])?.ToString();

    /// <summary>The other inbound that is the target; <c>null</c> for none.</summary>
    public Inbound? TargetInbound => Target is { } target ? Others.FirstOrDefault(new Destination(target).LeadsTo) : null;

    public bool HasThirdPartyTarget => Target is not (null or OwnSite) && TargetInbound is null;

    /// <summary>The fallbacks that lead to it, and the REALITY settings whose target it is if it has no public port.</summary>
    public IEnumerable<Front> Fronts =>
        from outer in Others
        from front in outer.Fallbacks.Concat(outer.Reality is { } reality && Listener.IsLocal ? [reality] : []).Select(outer.ToFront)
        where front.Destination.LeadsTo(this)
        select front;

    /// <summary>The inbounds whose sockets clients or proxies connect to: those in front of it, or else itself.</summary>
    public IEnumerable<Inbound> Outermost => Fronts.Select(front => front.Outer).Distinct().DefaultIfEmpty(this);

    /// <summary>Whether the config says that clients reach it at another address, that of a proxy.</summary>
    public bool HasProxy => ClientPath.ProxyOf(this) is not null || ClientPath.Of(this).Any(path => path.Security is not null);

    /// <summary>Whether it expects the PROXY protocol; <c>null</c> if it does not say.</summary>
    public bool? AcceptsProxyProtocol =>
        ((JsonObject[])[TransportSettings, Stream.Section("sockopt")]).Max(part =>
            part[AcceptProxyProtocol] is { } value ? $"{value}" == "true" : (bool?)null
        );

    /// <summary>Whether it names headers that make Xray believe <c>X-Forwarded-For</c>.</summary>
    public bool TrustsForwardedFor => Stream.Section("sockopt").List("trustedXForwardedFor") is [_, ..];

    private IEnumerable<Inbound> Others => Root.Inbounds.Where(other => other != this);

    private Front ToFront(JsonObject forward) => new(this, forward);
}
