using System.Text.RegularExpressions;
using NexaLoak.Orchestrator.Features.Subscriptions.Apps;
using NexaLoak.Orchestrator.Features.Users.Links;

namespace NexaLoak.Orchestrator.Features.Subscriptions;

/// <summary>Finds the form for whoever asks.</summary>
internal static partial class SubscriptionForms
{
    /// <summary>The form that the path names, or else the best one for the app.</summary>
    /// <returns><c>null</c> if the path names an unknown form.</returns>
    public static SubscriptionForm? For(SubscriptionQuery query) => query.Form.ToLowerInvariant().Replace('_', '-') switch
    {
        "links" or "links-base64" or "v2ray" => LinksFor(query.Agent),
        "sing-box" or "singbox" or "singbox-legacy" => SingBoxFor(query.Agent),
        "clash" or "clash-meta" or "mihomo" or "stash" => SubscriptionForm.Clash,
        "xray" or "v2ray-json" or "json" => SubscriptionForm.Xray,
        "outline" => SubscriptionForm.Outline,
        "" => query.Accept.Contains("text/html", StringComparison.OrdinalIgnoreCase) ? SubscriptionForm.Page : BestFor(query.Agent),
        _ => null,
    };

    private static SubscriptionForm BestFor(string agent) => ClientApps.Find(agent)?.FormFor(UserAgent.Parse(agent).Version) switch
    {
        null or SubscriptionForm.Links => LinksFor(agent),
        SubscriptionForm.SingBox => SingBoxFor(agent),
        { } form => form,
    };

    private static SubscriptionForm LinksFor(string agent) =>
        ClientApps.Find(agent) is not { } app || app.Core == ClientCore.Xray ? SubscriptionForm.Links
        : app.Core == ClientCore.SingBox ? SubscriptionForm.SingBoxLinks
        : SubscriptionForm.AnyCoreLinks;

    // Only the official apps report the version of their own core. A prerelease may lack the option.
    private static SubscriptionForm SingBoxFor(string agent) =>
        OfficialSingBox().Match(agent) is { Success: true } match && Version.Parse(match.Groups[1].ValueSpan) >= new Version(1, 14)
            ? SubscriptionForm.SingBoxWithTimeout
            : SubscriptionForm.SingBox;

    [GeneratedRegex(@"\ASF[AIMT]/[^;]*; sing-box ([0-9]{1,4}\.[0-9]{1,4})\.[0-9]+[;)]")]
    private static partial Regex OfficialSingBox();
}
