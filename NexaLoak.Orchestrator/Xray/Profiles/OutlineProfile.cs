using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Xray.Links;

namespace NexaLoak.Orchestrator.Xray.Profiles;

/// <summary>Writes a dynamic access key for Outline, which takes a single Shadowsocks server.</summary>
internal static class OutlineProfile
{
    /// <summary>The key for the first Shadowsocks entry, or an error that the app shows. Outline lacks Shadowsocks 2022.</summary>
    public static JsonObject Of(IEnumerable<ClientServer> servers) =>
        servers.FirstOrDefault(server => server is { Protocol: "shadowsocks", ServerKey: "" }) is { } first
            ? new JsonObject
            {
                ["server"] = first.Host,
                ["server_port"] = first.Port,
                ["password"] = first.Id,
                ["method"] = first.Cipher,
            }
            : new JsonObject { ["error"] = new JsonObject { ["message"] = "This account is inactive or has no Shadowsocks server." } };
}
