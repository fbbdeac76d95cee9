using System.Globalization;
using System.Net;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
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
            page.Balance.LimitBytes == 0
                ? ""
                : $"""<progress aria-label="{text.Used}" value="{page.Balance.UsedBytes}" max="{page.Balance.LimitBytes}"></progress>""";
        string support =
            page.SupportUrl.Length == 0
                ? ""
                : $"""<a class="button" rel="noreferrer" href="{WebUtility.HtmlEncode(page.SupportUrl)}">{text.Support}</a>""";
        string style = page.HasAccess ? "active" : "inactive";
        return $"""<section class="card {style}"><h2>{state}</h2>{advice}<dl>{facts}</dl>{bar}{support}</section>""";
    }

    private static IEnumerable<(string Label, string Value)> Facts(PageContent page, PageText text)
    {
        (FleetUser user, Balance balance, long now) = (page.User, page.Balance, page.NowUnixMs);
        if (user.HoldMs == 0)
        {
            yield return (
                user.IsExpired(now) ? text.ExpiredOn : text.ValidUntil,
                balance.ExpiresUnixMs == 0 ? text.NoLimit : Time(balance.ExpiresUnixMs)
            );
        }

        if (balance.DaysLeft is > 0 and { } days)
        {
            yield return (text.DaysLeft, days.ToString(CultureInfo.InvariantCulture));
        }

        if (balance.LeftBytes is { } left)
        {
            yield return (text.DataLeft, Size(left));
        }

        yield return (text.Used, Size(balance.UsedBytes));
        yield return (text.Limit, balance.LimitBytes == 0 ? text.NoLimit : Size(balance.LimitBytes));
        if (balance.ResetsUnixMs > 0)
        {
            yield return (text.Reset, Time(balance.ResetsUnixMs));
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
