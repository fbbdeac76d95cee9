namespace NexaLoak.Orchestrator.Up.Panels;

/// <summary>What a current version of each known app sends as its user agent. Panels choose the format by it.</summary>
internal static class AppAgents
{
    public static IReadOnlyList<string> All { get; } =
    [
        "Happ/3.5.0",
        "v2rayNG/1.10.26",
        "v2rayN/7.15.7",
        "Streisand/1.6.54 CFNetwork/3826.500.131 Darwin/24.5.0",
        "INCY/2.0.8",
        "V2Box 9.8.9;IOS 18.5",
        "HiddifyNext/2.5.7 (android) like ClashMeta v2ray sing-box",
        "Shadowrocket/2678 CFNetwork/3826.500.131 Darwin/24.5.0",
        "SFA/1.12.8 (575; sing-box 1.12.8; language en_US)",
        "ClashMetaForAndroid/2.11.17.Meta",
        "clash-verge/v2.4.2",
        "FlClash X/v0.2.1 Platform/android",
        "Stash/3.1.1 Clash/1.9.0",
        "sing-box 1.12.8",
        "Karing/1.2.4.812 platform/android",
        "NekoBox/Android/1.4.0 (Prefer ClashMeta Format)",
        "Outline/1.15.2",
        "mihomo/1.19.14",
    ];
}
