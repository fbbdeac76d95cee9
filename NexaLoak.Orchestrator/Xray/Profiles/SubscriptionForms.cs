using System.Text.RegularExpressions;
using NexaLoak.Orchestrator.Xray.Links;

namespace NexaLoak.Orchestrator.Xray.Profiles;

/// <summary>Finds the form for whoever asks.</summary>
internal static partial class SubscriptionForms
{
    /// <summary>The form that the path names, or else the best one for the app.</summary>
    /// <param name="agent">The request's User-Agent.</param>
    /// <param name="named">The form in the URL; empty for none.</param>
    /// <param name="accept">The request's Accept header.</param>
    /// <param name="panel">For a replaced panel's URL, what that gave each app. A form in the URL and a browser count more.</param>
    /// <returns><c>null</c> if the path names an unknown form.</returns>
    public static SubscriptionFormat? For(string agent, string named = "", string accept = "", PanelUrls? panel = null)
    {
        ClientApp? app = ClientApps.Find(agent);
        Version? version = UserAgent.Parse(agent).Version;
        ClientCore? core = app is null ? ClientCore.Xray : app.CoreFor(version);
        bool managesCore = app is { ManagesCore: true };
        bool isBrowser = accept.Contains("text/html", StringComparison.OrdinalIgnoreCase);
        named = named.Length > 0 || isBrowser ? named : panel?.Formats.GetValueOrDefault(app?.Name ?? "") ?? "";
        string name = named.ToLowerInvariant().Replace('_', '-');
        SubscriptionForm? form = name switch
        {
            "links" or "links-base64" or "v2ray" => SubscriptionForm.Links,
            "sing-box" or "singbox" or "singbox-legacy" => SubscriptionForm.SingBox,
            "clash" or "clash-meta" or "mihomo" or "stash" => SubscriptionForm.Clash,
            "xray" or "v2ray-json" or "json" => SubscriptionForm.Xray,
            "outline" => SubscriptionForm.Outline,
            "" when isBrowser => SubscriptionForm.Page,
            "" => app?.FormFor(version) ?? SubscriptionForm.Links,
            _ => null,
        };
        return form switch
        {
            null => null,
            SubscriptionForm.Links => new(form.Value, core),
            SubscriptionForm.Xray => new(form.Value, core is { IsXray: true } ? core : ClientCore.Xray),
            SubscriptionForm.SingBox => new(form.Value, ClientCore.SingBox with { Version = SingBoxVersion(agent) }, managesCore),
            SubscriptionForm.Clash when core == ClientCore.Stash || (name == "stash" && app is null) =>
                new(form.Value, ClientCore.Stash),
            SubscriptionForm.Clash => new(
                form.Value, ClientCore.Clash with { Version = MihomoVersion(agent, app, version) }, managesCore),
            _ => new(form.Value, Core: null),
        };
    }

    private static Version? MihomoVersion(string agent, ClientApp? app, Version? version) =>
        Mihomo().Match(agent) is { Success: true } match ? Version.Parse(match.Groups[1].ValueSpan)
        : version is not null && version < app?.OldMihomoBefore ? MihomoVersions.Oldest
        : null;

    // Only the official apps report the version of their own core. A prerelease may lack an option of that version.
    private static Version? SingBoxVersion(string agent) =>
        OfficialSingBox().Match(agent) is { Success: true } match ? Version.Parse(match.Groups[1].ValueSpan) : null;

    [GeneratedRegex(@"\ASF[AILMTW](?:/[^;]*; | \()sing-box ([0-9]{1,4}\.[0-9]{1,4})\.[0-9]+[;)]")]
    private static partial Regex OfficialSingBox();

    [GeneratedRegex(@"(?:\A| )(?:mihomo|clash\.meta)/v?(1\.[0-9]{2,4}\.[0-9]{1,4})(?: |\z)")]
    private static partial Regex Mihomo();
}
