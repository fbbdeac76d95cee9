using NexaLoak.Orchestrator.Contracts;

namespace NexaLoak.Orchestrator.Features.Vpn.Impact;

/// <summary>Describes an impact for operators.</summary>
internal static class ImpactText
{
    public const string PastExpiry = "The new expiry is in the past.";

    /// <summary>Whether the change is refused without force. A past expiry gets only a warning.</summary>
    public static bool NeedsForce(AccessImpact impact) => impact is { LocksOutEveryone: true, Reasons: not [PastExpiry] };

    /// <summary>Each line begins with a line break, so that it can follow the outcome. Empty if there is no impact.</summary>
    public static string Describe(AccessImpact? impact) =>
        impact is null
            ? ""
            : $"\n{Counts(impact)}{string.Concat(impact.Reasons.Select(reason => $"\n  {reason}"))}"
                + (impact.MustUpdate > 0 ? "\n  Apps are asked to update hourly. Users without a subscription need a new link." : "")
                + (NeedsForce(impact) ? "\n  A change that locks out every active user needs --force." : "");

    /// <summary>The counts and the reasons on one line.</summary>
    public static string Summary(AccessImpact impact) => $"{Counts(impact)} {string.Join(' ', impact.Reasons)}";

    /// <summary>The error for a change that locks out everyone.</summary>
    public static string Refusal(AccessImpact impact) =>
        $"Nothing was changed, because every active user would be locked out. {Summary(impact)} "
        + "Correct the change, or add --force (in the API, force=true).";

    private static string Counts(AccessImpact impact)
    {
        (int Users, string Effect)[] counts =
        [
            (impact.LoseAccess, "will lose all access"),
            (impact.MustUpdate, "must update the subscription to connect again"),
            (impact.LoseSubscription, "will lose the subscription URL"),
            (impact.LoseSomeLinks, "will lose some links"),
            (impact.AtRisk, "may lose access"),
        ];
        string effects = string.Join("; ", counts.Where(count => count.Users > 0).Select(count => $"{count.Users} {count.Effect}"));
        return $"Impact on {Plural.Of(impact.ActiveUsers, "active user")}: {effects}.";
    }
}
