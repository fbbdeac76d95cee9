using System.Net;
using System.Security.Cryptography;
using System.Text;
using NexaLoak.Orchestrator.Xray.Links;

namespace NexaLoak.Orchestrator.Features.Subscriptions.Page;

/// <summary>Writes the page that a browser gets at a subscription URL. It is self-contained: other paths lead to the decoy.</summary>
internal static class UserPage
{
    private static readonly string Style = Resource("page.css");
    private static readonly string Script = Resource("page.js");

    /// <summary>The Content-Security-Policy, which allows only the page's own style and script.</summary>
    public static string SecurityPolicy { get; } =
        $"default-src 'none'; img-src data:; style-src {Hash(Style)}; script-src {Hash(Script)}; base-uri 'none'; form-action 'none'";

    /// <summary>The page in a language, or in English if there is no such translation.</summary>
    public static string Of(PageContent page, string language)
    {
        PageText text = Translations.Find(language) ?? Translations.English;

        // Without an icon, the browser would request one from the decoy, and later reuse that connection for this page.
        return $"""
            <!doctype html>
            <html lang="{text.Code}" dir="{text.Direction}"><head><meta charset="utf-8">
            <meta name="viewport" content="width=device-width, initial-scale=1"><meta name="robots" content="noindex">
            <link rel="icon" href="data:,"><title>{Encode(page.Title)}</title><style>{Style}</style></head>
            <body><nav aria-label="{text.Language}">{string.Concat(Translations.All.Select(other => Switch(other, text)))}</nav>
            <main><h1 dir="{TextDirection.Of(page.Title)}">{Encode(page.Title)}</h1>
            {string.Concat(page.Announcements.Select(Announcement))}
            {AccountCard.Of(page, text)}
            {(page.HasAccess ? Setup(page, text) : LinkOnly(page, text))}
            <p id="toast" role="status" data-copied="{text.Copied}" data-failed="{text.CopyByHand}"></p>
            </main><script type="module">{Script}</script></body></html>
            """;
    }

    private static string Switch(PageText to, PageText current) =>
        $"""<a href="?lang={to.Code}" lang="{to.Code}" aria-current="{(to == current ? "true" : "false")}">{to.Name}</a>""";

    private static string Announcement(string text) => $"""<p class="card news" dir="{TextDirection.Of(text)}">{Encode(text)}</p>""";

    private static string Setup(PageContent page, PageText text) =>
        $"""
            {AppCard.Of(page, text)}
            <section class="card" id="{AppCard.LinkId}"><h2>{text.Subscription}</h2>
            {Copyable(page.Url, text)}<p>{text.KeepSecret}</p></section>
            {Collapsed(text.QrCode, QrSvg.Of(page.Url, text.QrCode))}
            {(page.ShowsServers ? Collapsed(text.Servers, string.Concat(page.Servers.Select(server => Server(server, text)))) : "")}
            """;

    private static string LinkOnly(PageContent page, PageText text) =>
        Collapsed(text.Subscription, Copyable(page.Url, text) + QrSvg.Of(page.Url, text.QrCode));

    private static string Server(ClientServer server, PageText text) =>
        $"<h3><bdi>{Encode(server.Title)}</bdi></h3>{Copyable(ClientLinks.Of(server), text)}";

    private static string Copyable(string link, PageText text) =>
        $"""<code dir="ltr">{Encode(link)}</code><button class="button" type="button" hidden>{text.Copy}</button>""";

    private static string Collapsed(string summary, string html) =>
        $"""<details class="card"><summary>{summary}</summary>{html}</details>""";

    private static string Encode(string text) => WebUtility.HtmlEncode(text);

    private static string Hash(string text) => $"'sha256-{Convert.ToBase64String(SHA256.HashData(Encoding.UTF8.GetBytes(text)))}'";

    // Browsers normalize line ends before they compare the hash.
    private static string Resource(string name)
    {
        using var reader = new StreamReader(typeof(UserPage).Assembly.GetManifestResourceStream($"Subscriptions/{name}")!);
        return reader.ReadToEnd().ReplaceLineEndings("\n");
    }
}
