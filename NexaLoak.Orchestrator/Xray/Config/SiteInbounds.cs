using System.Text.Json.Nodes;

namespace NexaLoak.Orchestrator.Xray.Config;

/// <summary>How the inbounds of an operator's config lead web requests to the node's site. Pure functions.</summary>
internal static class SiteInbounds
{
    private const string Placeholder = Inbound.OwnSite;
    private const string Http2 = "h2";

    /// <summary>Whether an inbound's REALITY passes visitors to the site, which then does the TLS handshake.</summary>
    public static bool ForwardsTls(Inbound inbound) => inbound.Target == Placeholder || SharesPort(inbound);

    /// <summary>Whether an inbound's REALITY imitates another site, and leaves the fleet's own names to the node's.</summary>
    public static bool SharesPort(Inbound inbound) =>
        inbound.Target is not (null or Placeholder) && FleetOptions.Find(inbound.Json, "site")?.ToString() == "true";

    /// <summary>
    /// Whether an inbound ends TLS itself, and passes visitors to the site. So does one that offers HTTP/2 to users and has no fallback for
    /// it, because only the site answers HTTP/2.
    /// </summary>
    public static bool FallsBack(Inbound inbound) =>
        inbound is { IsTls: true, CanFallBack: true }
        && (
            FallbackFor(inbound, alpn: "") is { } fallback
                ? fallback.Text("dest") == Placeholder
                : OffersHttp2(inbound) && FallbackFor(inbound, Http2) is null && inbound.Seats.Any()
        );

    /// <summary>The operator's destination that takes an inbound's HTTP/2 requests from the site; <c>null</c> for none.</summary>
    public static string? Http2Rival(Inbound inbound) =>
        OffersHttp2(inbound)
        && (FallbackFor(inbound, Http2) ?? FallbackFor(inbound, alpn: ""))?["dest"]?.ToString() is { } destination and not Placeholder
            ? destination
            : null;

    /// <summary>An inbound's fallback for all names and paths with this protocol; <c>null</c> for none.</summary>
    public static JsonObject? FallbackFor(Inbound inbound, string alpn) =>
        inbound.Fallbacks.FirstOrDefault(one => $"{one["alpn"]}" == alpn && $"{one["name"]}{one["path"]}".Length == 0);

    private static bool OffersHttp2(Inbound inbound) => inbound.IsTls && inbound.SecuritySettings.List("alpn")?.Contains(Http2) == true;
}
