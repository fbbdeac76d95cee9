using System.Net;
using NexaLoak.Orchestrator.Features.Subscriptions.Apps;

namespace NexaLoak.Orchestrator.Features.Subscriptions.Page;

/// <summary>Writes the part of the page that offers the apps which can connect, and recommends one.</summary>
internal static class AppCard
{
    /// <summary>The ID of the card with the subscription URL.</summary>
    public const string LinkId = "link";

    /// <summary>The card as HTML.</summary>
    public static string Of(PageContent page, PageText text)
    {
        IEnumerable<ClientApp> usable = ClientApps.For(page.System, page.Servers);
        string[] apps = [.. usable.OrderByDescending(app => app.Name == page.RecommendedApp).Select(app => Offer(app, page, text))];
        string heading = page.System is null ? text.Recommended : $"{text.Recommended} <bdi>({page.System.Name})</bdi>";
        string others = apps.Length > 1 ? $"<details><summary>{text.OtherApps}</summary>{string.Concat(apps[1..])}</details>" : "";
        string content = apps.Length == 0 ? $"<p>{text.NoApps}</p>" : $"<p>{text.AppAdvice}</p><h3>{heading}</h3>{apps[0]}{others}";
        return $"""<section class="card"><h2>{text.OpenInApp}</h2>{content}</section>""";
    }

    private static string Offer(ClientApp app, PageContent page, PageText text)
    {
        string href = WebUtility.HtmlEncode(app.Import?.Invoke(page.Url, Uri.EscapeDataString(page.Title)) ?? $"#{LinkId}");
        string platforms = string.Join(' ', app.Downloads.Select(download => download.System.Name));
        string?[] advice = [app.Import is null ? text.PasteAdvice : null, app.UpdateAdvice?.Invoke(text)];
        return $"""
            <div class="app"><a class="button" data-platforms="{platforms}" href="{href}">{app.Name}</a>
            <span>{Downloads(app, page.System, text)}</span>{string.Concat(advice.OfType<string>().Select(one => $"<p>{one}</p>"))}</div>
            """;
    }

    private static string Downloads(ClientApp app, ClientSystem? system, PageText text) =>
        system is null
            ? $"{text.Download}: {string.Join(", ", app.Downloads.Select(download => Link(download.Url, download.System.Name)))}"
            : Link(app.Downloads.First(download => download.System == system).Url, text.Download);

    private static string Link(string url, string label) => $"""<a rel="noreferrer" target="_blank" href="{url}">{label}</a>""";
}
