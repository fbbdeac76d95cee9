using NexaLoak.Orchestrator.Xray.Links;
using static System.Uri;
using static NexaLoak.Orchestrator.Xray.Profiles.ClientSystem;

namespace NexaLoak.Orchestrator.Xray.Profiles;

/// <summary>The table of apps. The page's buttons, the choice of a format and the manual's list all come from it.</summary>
internal static class ClientApps
{
    private static readonly ClientApp OtherClash = new(
        "other Clash apps",
        ClientCore.Clash,
        SubscriptionForm.Clash,
        "clash",
        "mihomo",
        "Flowvy",
        "murge",
        "prizrak-box"
    );

    /// <summary>All apps, in the order of recommendation. The first whose user agent matches counts.</summary>
    public static IReadOnlyList<ClientApp> All { get; } =
    [
        new("Happ", ClientCore.Xray, SubscriptionForm.Xray, "Happ/")
        {
            Downloads =
            [
                Play("com.happproxy"),
                .. AppStore(6504287215, Ios, MacOS),
                .. GitHub("Happ-proxy/happ-desktop", WindowsPC, Linux),
            ],
            Import = (url, _) => $"happ://add/{url}",
        },
        new("v2rayNG", ClientCore.Xray, SubscriptionForm.Xray, "v2rayNG")
        {
            FormSince = new Version(1, 8, 29),
            FlatSettingsSince = new Version(2, 3),
            XraySince =
            [
                (new(2, 0, 17), XrayVersions.CurrentReality),
                (new(2, 0, 4), XrayVersions.Hysteria),
                (new(1, 10, 21), XrayVersions.VlessEncryption),
                (new(1, 9, 17), XrayVersions.Xhttp),
            ],
            Downloads = GitHub("2dust/v2rayNG", Android),

            // The app decodes both parts twice, and the second time it reads a plus in the URL as a space.
            Import = (url, title) =>
                $"v2rayng://install-config?url={EscapeDataString(url.Replace("%", "%25").Replace("+", "%2B"))}#{EscapeDataString(title)}",
            UpdateAdvice = UpdateAdvice.BySwitch,
        },
        new("v2rayN", ClientCore.Xray, SubscriptionForm.Xray, "v2rayN")
        {
            FormSince = new Version(6, 40),
            XraySince =
            [
                (new(7, 20), XrayVersions.CurrentReality),
                (new(7, 17, 1), XrayVersions.Hysteria),
                (new(7, 14, 6), XrayVersions.VlessEncryption),
                (new(7, 1), XrayVersions.Xhttp),
            ],
            Downloads = GitHub("2dust/v2rayN", WindowsPC, MacOS, Linux),
            UpdateAdvice = UpdateAdvice.ByInterval,
        },
        new("Streisand", ClientCore.Xray, SubscriptionForm.Xray, "Streisand")
        {
            Downloads = AppStore(6450534064, Ios, MacOS),
            Import = (url, _) => $"streisand://import/{url}",
            UpdateAdvice = UpdateAdvice.InSettings,
        },
        new("INCY", ClientCore.Xray, SubscriptionForm.Xray, "INCY/")
        {
            Downloads =
            [
                Play("llc.itdev.incy"),
                .. AppStore(6756943388, Ios, MacOS),
                .. GitHub("INCY-DEV/incy-platforms", WindowsPC, Linux),
            ],
            Import = (url, _) => $"incy://add/{url}",
            UpdateAdvice = UpdateAdvice.InSettings,
        },
        new("V2Box", ClientCore.Xray, SubscriptionForm.Xray, "V2Box")
        {
            Downloads = [Play("dev.hexasoftware.v2box"), .. AppStore(6446814690, Ios, MacOS)],
            Import = (url, title) => $"v2box://install-sub?url={EscapeDataString(url)}&name={title}",
            UpdateAdvice = UpdateAdvice.InSettings,
        },
        new("Hiddify", ClientCore.SingBox, SubscriptionForm.Links, "HiddifyNext")
        {
            Downloads = [Play("app.hiddify.com"), .. AppStore(6596777532, Ios), .. GitHub("hiddify/hiddify-app", WindowsPC, MacOS, Linux)],
            Import = (url, _) => $"hiddify://import/{url}",
        },
        new("Shadowrocket", Core: null, SubscriptionForm.Links, "Shadowrocket")
        {
            Downloads = AppStore(932747118, Ios, MacOS),
            Import = (url, title) => $"shadowrocket://add/{url}#{title}",
            UpdateAdvice = UpdateAdvice.InSettings,
        },
        new("sing-box", ClientCore.SingBox, SubscriptionForm.SingBox, "SFA", "SFI", "SFL", "SFM", "SFT", "SFW")
        {
            ManagesCore = true,
            Downloads = [Play("io.nekohasekai.sfa")],
            Import = (url, title) => $"sing-box://import-remote-profile?url={EscapeDataString(url)}#{title}",
        },
        new("Clash Meta", ClientCore.Clash, SubscriptionForm.Clash, "ClashMetaForAndroid")
        {
            ManagesCore = true,
            OldMihomoBefore = new Version(2, 11, 16),
            Downloads = GitHub("MetaCubeX/ClashMetaForAndroid", Android),
            Import = ClashImport("clash"),
            UpdateAdvice = UpdateAdvice.InSettings,
        },
        new("Clash Verge", ClientCore.Clash, SubscriptionForm.Clash, "clash-verge")
        {
            OldMihomoBefore = new Version(2, 4, 1),
            Downloads = GitHub("clash-verge-rev/clash-verge-rev", WindowsPC, MacOS, Linux),
            Import = ClashImport("clash"),
        },
        new("FlClashX", ClientCore.Clash, SubscriptionForm.Clash, "FlClash")
        {
            Downloads = GitHub("pluralplay/FlClashX", Android, WindowsPC, MacOS, Linux),
            Import = ClashImport("flclashx"),
        },
        new("Stash", ClientCore.Stash, SubscriptionForm.Clash, "Stash")
        {
            Downloads = AppStore(1596063349, Ios),
            Import = ClashImport("stash"),
            UpdateAdvice = UpdateAdvice.InSettings,
        },
        new("sing-box without an app", ClientCore.SingBox, SubscriptionForm.SingBox, "sing-box", "singbox"),
        new("Karing", ClientCore.SingBox, SubscriptionForm.SingBox, "Karing"),
        new("NekoBox", ClientCore.SingBox, SubscriptionForm.Links, "NekoBox"),
        new("Outline", Core: null, SubscriptionForm.Outline, "Outline", "ssconf"),
        OtherClash,
    ];

    /// <summary>The app that sent a user agent; <c>null</c> if it is unknown.</summary>
    public static ClientApp? Find(string agent)
    {
        // Forks have many names, such as koala-clash. A comment in parentheses only lists formats that the app also reads.
        string products = agent.Split('(')[0];
        return All.FirstOrDefault(app => app.Agents.Any(start => agent.StartsWith(start, StringComparison.OrdinalIgnoreCase)))
            ?? (OtherClash.Agents.Any(part => products.Contains(part, StringComparison.OrdinalIgnoreCase)) ? OtherClash : null);
    }

    /// <summary>The apps for a system, or for any if it is <c>null</c>, that can use one of a user's entries. The best is first.</summary>
    public static IEnumerable<ClientApp> For(ClientSystem? system, IReadOnlyList<ClientServer> servers) =>
        All.Where(app => app.Downloads.Any(download => system is null || download.System == system) && servers.Any(app.CanUse));

    private static (ClientSystem, string) Play(string id) => (Android, $"https://play.google.com/store/apps/details?id={id}");

    private static (ClientSystem, string)[] AppStore(long id, params ClientSystem[] systems) =>
        Array.ConvertAll(systems, system => (system, $"https://apps.apple.com/app/id{id}"));

    private static (ClientSystem, string)[] GitHub(string repository, params ClientSystem[] systems) =>
        Array.ConvertAll(systems, system => (system, $"https://github.com/{repository}/releases"));

    // Many apps register these schemes, and not all are recognized by their user agent.
    private static Func<string, string, string> ClashImport(string scheme) =>
        (url, _) => $"{scheme}://install-config?url={EscapeDataString($"{url}/clash")}";
}
