namespace NexaLoak.Orchestrator.Features.Subscriptions.Page;

/// <summary>A link that adds a subscription to an app.</summary>
/// <param name="App">The app's name.</param>
/// <param name="Platforms">Where the app runs, as the page's script names the platforms.</param>
/// <param name="Href">The link.</param>
internal sealed record AppLink(string App, string Platforms, string Href)
{
    private const string Everywhere = "android apple desktop";

    /// <summary>The links for a subscription URL.</summary>
    public static AppLink[] For(string url, string title)
    {
        (string encoded, string name) = (Uri.EscapeDataString(url), Uri.EscapeDataString(title));

        // Many apps register the Clash scheme, and not all are recognized by their user agent.
        string clash = Uri.EscapeDataString($"{url}/clash");
        return
        [
            new("Happ", Everywhere, $"happ://add/{url}"),
            new("Hiddify", Everywhere, $"hiddify://import/{url}"),
            new("v2rayNG", "android", $"v2rayng://install-config?url={encoded}"),
            new("Streisand", "apple", $"streisand://import/{url}"),
            new("V2Box", "android apple", $"v2box://install-sub?url={encoded}&name={name}"),
            new("Shadowrocket", "apple", $"shadowrocket://add/{url}#{name}"),
            new("INCY", "android apple", $"incy://add/{url}"),
            new("sing-box", "android apple", $"sing-box://import-remote-profile?url={encoded}#{name}"),
            new("Clash Meta", Everywhere, $"clash://install-config?url={clash}"),
            new("FlClashX", "android desktop", $"flclashx://install-config?url={clash}"),
            new("Stash", "apple", $"stash://install-config?url={clash}"),
        ];
    }
}
