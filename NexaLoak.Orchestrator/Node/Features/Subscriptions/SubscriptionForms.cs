using System.Text.RegularExpressions;

namespace NexaLoak.Orchestrator.Features.Subscriptions;

/// <summary>Finds the form for whoever asks.</summary>
internal static partial class SubscriptionForms
{
    /// <summary>The form: the one that the path names, or else by what the app says of itself. Some name all others further on, so only the beginning counts.</summary>
    /// <returns><c>null</c> when the path names none that there is.</returns>
    public static SubscriptionForm? For(SubscriptionQuery query) => query.Form.ToLowerInvariant() switch
    {
        "links" or "v2ray" => SubscriptionForm.Links,
        "sing-box" => SubscriptionForm.SingBox,
        "clash" or "clash-meta" => SubscriptionForm.Clash,
        "xray" or "v2ray-json" or "json" => SubscriptionForm.Xray,
        "" => query.Accept.Contains("text/html", StringComparison.OrdinalIgnoreCase) ? SubscriptionForm.Page
            : Clash().IsMatch(query.Agent) ? SubscriptionForm.Clash
            : SingBox().IsMatch(query.Agent) ? SubscriptionForm.SingBox
            : SubscriptionForm.Links,
        _ => null,
    };

    [GeneratedRegex(@"\A(flclash|mihomo|clash(-verge|[-.]?meta|x meta))", RegexOptions.IgnoreCase)]
    private static partial Regex Clash();

    [GeneratedRegex(@"\A(sfa|sfi|sfm|sft|karing|sing-?box)", RegexOptions.IgnoreCase)]
    private static partial Regex SingBox();
}
