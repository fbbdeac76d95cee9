using System.Text.RegularExpressions;

namespace NexaLoak.Orchestrator.Features.Subscriptions;

/// <summary>Finds the form for whoever asks.</summary>
internal static partial class SubscriptionForms
{
    /// <summary>The form: the one that the path names, or else by what the app says of itself. Some name all others further on, so only the beginning counts.</summary>
    /// <returns><c>null</c> when the path names none that there is.</returns>
    public static SubscriptionForm? For(SubscriptionQuery query) => query.Form.ToLowerInvariant().Replace('_', '-') switch
    {
        "links" or "links-base64" or "v2ray" => SubscriptionForm.Links,
        "sing-box" or "singbox" or "singbox-legacy" => SingBoxFor(query.Agent),
        "clash" or "clash-meta" or "mihomo" or "stash" => SubscriptionForm.Clash,
        "xray" or "v2ray-json" or "json" => SubscriptionForm.Xray,
        "outline" => SubscriptionForm.Outline,
        "" => query.Accept.Contains("text/html", StringComparison.OrdinalIgnoreCase) ? SubscriptionForm.Page
            : Clash().IsMatch(query.Agent) ? SubscriptionForm.Clash
            : SingBox().IsMatch(query.Agent) ? SingBoxFor(query.Agent)
            : SubscriptionForm.Links,
        _ => null,
    };

    // Only the official apps report the version of their own core. A prerelease may lack the option.
    private static SubscriptionForm SingBoxFor(string agent) =>
        OfficialSingBox().Match(agent) is { Success: true } match && Version.Parse(match.Groups[1].ValueSpan) >= new Version(1, 14)
            ? SubscriptionForm.SingBoxWithTimeout
            : SubscriptionForm.SingBox;

    [GeneratedRegex(@"\ASF[AIMT]/[^;]*; sing-box ([0-9]{1,4}\.[0-9]{1,4})\.[0-9]+[;)]")]
    private static partial Regex OfficialSingBox();

    [GeneratedRegex(@"\A(flclash|stash|koala-clash|mihomo|clash(-verge|[-.]?meta|x meta))", RegexOptions.IgnoreCase)]
    private static partial Regex Clash();

    [GeneratedRegex(@"\A(sfa|sfi|sfm|sft|karing|sing-?box)", RegexOptions.IgnoreCase)]
    private static partial Regex SingBox();
}
