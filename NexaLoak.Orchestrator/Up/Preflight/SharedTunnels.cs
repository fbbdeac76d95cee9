using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Xray.Config;

namespace NexaLoak.Orchestrator.Up.Preflight;

/// <summary>Finds the WireGuard outbounds, such as WARP, whose key every server would use.</summary>
internal static class SharedTunnels
{
    /// <summary>The warning for servers that are about to join; <c>null</c> if there is none.</summary>
    public static string? WarnOf(OperatorDocument config, IReadOnlyList<string> joining)
    {
        string[] tags =
        [
            .. config.ToJson().Objects("outbounds").Where(IsShared).Select(outbound => $"{outbound["tag"] ?? "without a tag"}"),
        ];
        return tags.Length == 0 || joining.Count == 0
            ? null
            : $"Warning: {Words.List(joining)} will share the WireGuard key of the outbound {Words.List(tags)} with the other servers. "
                + "A peer answers only the server that used a key last, so the sites behind it may fail. Give each server its own WARP "
                + "account in a file, and write ${file:NAME} as the secretKey with 'nexaloak vpn set'.";
    }

    private static bool IsShared(JsonObject outbound) =>
        XrayConfig.ProtocolOf(outbound) == "wireguard"
        && outbound.Section("settings")?["secretKey"]?.ToString().Contains("${file:", StringComparison.Ordinal) != true;
}
