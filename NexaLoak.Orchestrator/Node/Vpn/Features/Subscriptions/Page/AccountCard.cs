using System.Globalization;
using System.Net;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Fleet.Traffic;
using NexaLoak.Orchestrator.Fleet.Users;

namespace NexaLoak.Orchestrator.Features.Subscriptions.Page;

/// <summary>Writes the part of the page that shows the account's state, and what the user can do about it.</summary>
internal static class AccountCard
{
    /// <summary>The card as HTML.</summary>
    public static string Of(PageContent page, PageText text)
    {
        (FleetUser user, long now) = (page.User, page.NowUnixMs);
        (string state, string advice) =
            user.IsOff ? (text.Disabled, $"<p>{text.DisabledAdvice} {text.ThenUpdate}</p>")
            : user.IsExpired(now) ? (text.Expired, $"<p>{text.RenewAdvice} {text.ThenConnect}</p>")
            : user.IsUsedUp(now) ? (text.OverQuota, $"<p>{text.QuotaAdvice} {text.ThenConnect}</p>")
            : page.Servers.Count == 0 ? (text.NoServers, $"<p>{text.NoServersAdvice} {text.ThenUpdate}</p>")
            : user.HoldMs > 0 ? (text.OnHold, $"<p>{text.HoldAdvice}</p>")
            : (text.Active, "");
        string facts = string.Concat(Facts(page, text).Select(fact => $"<div><dt>{fact.Label}</dt><dd>{fact.Value}</dd></div>"));
        string bar =
            user.QuotaBytes == 0
                ? ""
                : $"""<progress aria-label="{text.Used}" value="{page.UsedBytes}" max="{Quota.Limit(user, now)}"></progress>""";
        string support =
            page.SupportUrl.Length == 0
                ? ""
                : $"""<a class="button" rel="noreferrer" href="{WebUtility.HtmlEncode(page.SupportUrl)}">{text.Support}</a>""";
        string style = page.HasAccess ? "active" : "inactive";
        return $"""<section class="card {style}"><h2>{state}</h2>{advice}<dl>{facts}</dl>{bar}{support}</section>""";
    }

    private static IEnumerable<(string Label, string Value)> Facts(PageContent page, PageText text)
    {
        (FleetUser user, long now) = (page.User, page.NowUnixMs);
        if (user.HoldMs == 0)
        {
            yield return (
                user.IsExpired(now) ? text.ExpiredOn : text.ValidUntil,
                user.ExpiresUnixMs == 0 ? text.NoLimit : Time(user.ExpiresUnixMs)
            );
        }

        double leftMs = user.HoldMs > 0 ? user.HoldMs : user.ExpiresUnixMs - now;
        if (leftMs > 0)
        {
            yield return (text.DaysLeft, Math.Ceiling(leftMs / TimeSpan.MillisecondsPerDay).ToString(CultureInfo.InvariantCulture));
        }

        yield return (text.Used, Size(page.UsedBytes));
        yield return (text.Limit, user.QuotaBytes == 0 ? text.NoLimit : Size(Quota.Limit(user, now)));
        if (Quota.NextReset(user, now) is > 0 and var reset && FleetRules.IsTime(reset) && !user.IsExpired(reset))
        {
            yield return (text.Reset, Time(reset));
        }

        if (user.Devices > 0)
        {
            yield return (text.Devices, user.Devices.ToString(CultureInfo.InvariantCulture));
        }

        yield return (text.Reference, $"<bdi class=\"reference\">{page.Reference}</bdi>");
    }

    private static string Size(ulong bytes) => $"<bdi>{ByteSize.Describe(bytes)}</bdi>";

    // The script converts it to the phone's time zone and the language's calendar.
    private static string Time(long unixMs) =>
        $"""<time dir="auto" datetime="{DateTimeOffset.FromUnixTimeMilliseconds(unixMs):s}Z">{Words.Moment(unixMs)}</time>""";
}
