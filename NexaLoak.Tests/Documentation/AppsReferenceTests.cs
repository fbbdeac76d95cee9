using NexaLoak.Orchestrator.Xray.Profiles;
using NUnit.Framework;

namespace NexaLoak.Tests.Documentation;

/// <summary>Generates the list of apps from the table that the subscription page uses.</summary>
public sealed class AppsReferenceTests
{
    [Test]
    public void The_page_is_current()
    {
        var page = new GeneratedPage("Apps");
        page.Paragraph(
            "[The subscription page](../guides/subscriptions.md#the-subscription-page) offers the apps with downloads, in this order. "
                + "Other user agents get links, or the Clash format if they contain `clash` or `mihomo`. "
                + "The rows follow the apps' sources and other panels' rules; no app was tested."
        );
        page.Table(["app", "core", "format", "user agent", "downloads", "updates"], ClientApps.All.Select(Row));
        page.AssertMatches("apps.md");
    }

    private static string[] Row(ClientApp app) =>
        [
            app.Name,
            (app.Core?.Name ?? "own") + (app.XraySince is [var newest, ..] ? $" ({newest.Xray} from {newest.App})" : ""),
            (app.Form is SubscriptionForm.Links ? "links" : app.Core?.Name ?? app.Name)
                + (app.FormSince is null ? "" : $" from {app.FormSince}"),
            string.Join(", ", app.Agents.Select(agent => $"`{agent}`")),
            string.Join(", ", app.Downloads.Select(download => $"[{download.System.Name}]({download.Url})")),
            app.Downloads.Count == 0 ? ""
            : app.UpdateAdvice is null ? "automatic"
            : "a setting",
        ];
}
