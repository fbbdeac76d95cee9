using System.Net;
using NexaLoak.Orchestrator.Xray.Profiles;

namespace NexaLoak.Orchestrator.Features.Subscriptions.Page;

/// <summary>Writes the part of the page with three steps for the recommended app, and the other apps that can connect.</summary>
internal static class AppCard
{
    /// <summary>The ID of the card with the subscription URL.</summary>
    public const string LinkId = "link";

    /// <summary>The card as HTML.</summary>
    public static string Of(PageContent page, PageText text)
    {
        ClientApp[] apps = [.. ClientApps.For(page.System, page.Servers).OrderByDescending(app => app.Name == page.RecommendedApp)];
        string alternatives = string.Concat(apps.Skip(1).Select(app => Alternative(app, page, text)));
        string others = apps.Length > 1 ? $"<details><summary>{text.OtherApps}</summary>{alternatives}</details>" : "";
        string content = apps.Length == 0 ? $"<p>{text.NoApps}</p>" : Steps(apps[0], page, text) + others;
        return $"""<section class="card"><h2>{text.SetUp}</h2>{content}</section>""";
    }

    private static string Steps(ClientApp app, PageContent page, PageText text)
    {
        string name = page.System is null ? app.Name : $"{app.Name} ({page.System.Name})";
        return $"""
            <ol class="steps"><li><h3>{text.Install}: <bdi>{name}</bdi></h3><span>{Downloads(app, page.System, text)}</span></li>
            <li><h3>{text.AddSubscription}</h3>{PasteAdvice(app, text)}
            {Button(app, page, app.Import is null ? text.Subscription : $"{text.AddTo} <bdi>{app.Name}</bdi>")}</li>
            <li><h3>{text.Connect}</h3><p>{text.ConnectAdvice}</p>{Updates(app, text)}</li></ol>
            """;
    }

    private static string Alternative(ClientApp app, PageContent page, PageText text) =>
        $"""
            <div class="app">{Button(app, page, app.Name)}
            <span>{Downloads(app, page.System, text)}</span>{PasteAdvice(app, text)}{Updates(app, text)}</div>
            """;

    private static string Button(ClientApp app, PageContent page, string label)
    {
        string href = WebUtility.HtmlEncode(app.Import?.Invoke(page.Url, Uri.EscapeDataString(page.Title)) ?? $"#{LinkId}");
        string platforms = string.Join(' ', app.Downloads.Select(download => download.System.Name));
        return $"""<a class="button" data-app="{app.Name}" data-platforms="{platforms}" href="{href}">{label}</a>""";
    }

    private static string PasteAdvice(ClientApp app, PageText text) => Paragraph(app.Import is null ? text.PasteAdvice : null);

    private static string Updates(ClientApp app, PageText text) =>
        Paragraph(
            app.UpdateAdvice switch
            {
                UpdateAdvice.InSettings => text.UpdateInSettings,
                UpdateAdvice.BySwitch => text.UpdateBySwitch,
                UpdateAdvice.ByInterval => text.UpdateByInterval,
                _ => null,
            }
        );

    private static string Paragraph(string? html) => html is null ? "" : $"<p>{html}</p>";

    private static string Downloads(ClientApp app, ClientSystem? system, PageText text) =>
        system is null
            ? $"{text.Download}: {string.Join(", ", app.Downloads.Select(download => Link(download.Url, download.System.Name)))}"
            : Link(app.Downloads.First(download => download.System == system).Url, text.Download);

    private static string Link(string url, string label) => $"""<a rel="noreferrer" target="_blank" href="{url}">{label}</a>""";
}
