using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Fleet.Vpn;

namespace NexaLoak.Orchestrator.Xray.Config;

/// <summary>
/// Rewrites Xray's alternative key names to those that every engine version reads, so that every engine runs what the view reads.
/// </summary>
internal static class InboundAliases
{
    /// <summary>Changes a config in place.</summary>
    public static void Resolve(JsonObject root)
    {
        foreach (Inbound inbound in root.Inbounds)
        {
            Rename(inbound.Stream, "method", "network");
            Rename(inbound.Stream, "rawSettings", "tcpSettings");

            (string protocol, JsonObject settings) = (inbound.Protocol, inbound.Settings);
            if (protocol is not ("vless" or "vmess" or "trojan" or "shadowsocks") && !HysteriaInbounds.IsForUsers(inbound.Json))
            {
                continue;
            }

            if (settings["clients"] is null)
            {
                Rename(settings, "users", "clients");
            }

            // A user who is added to a running engine does not inherit the inbound's defaults.
            if (protocol == "vless")
            {
                Inherit(settings, "flow");

                // Xray would also apply the default to a user whose links have no flow.
                settings.Remove("flow");
            }
            else if (protocol == "shadowsocks" && !Shadowsocks2022.IsCipher(settings.Text("method")))
            {
                Inherit(settings, "method");
            }
        }
    }

    private static void Rename(JsonObject fields, string from, string to)
    {
        if (fields[from] is { } value)
        {
            fields.Remove(from);
            fields[to] = value;
        }
    }

    private static void Inherit(JsonObject settings, string key)
    {
        foreach (JsonObject client in settings.Objects("clients"))
        {
            if (string.IsNullOrEmpty(client.Text(key)) && settings.Text(key) is { Length: > 0 } value)
            {
                client[key] = value;
            }
        }
    }
}
