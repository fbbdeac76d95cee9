using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Features.Users;
using NexaLoak.Orchestrator.Features.Vpn.Merging;

namespace NexaLoak.Orchestrator.Features.Subscriptions;

/// <summary>Writes a profile for sing-box 1.12 or later: all traffic goes through the quickest server that answers.</summary>
internal static class SingBoxProfile
{
    private const string Best = "auto";

    /// <summary>The profile.</summary>
    public static JsonObject Of(IReadOnlyList<ClientServer> servers)
    {
        // It knows no XHTTP.
        ClientServer[] known = [.. servers.Where(server => server.Network is "tcp" or "ws" or "grpc" or "httpupgrade")];
        return new JsonObject
        {
            ["dns"] = new JsonObject
            {
                ["servers"] = new JsonArray(
                    new JsonObject { ["type"] = "https", ["tag"] = "remote", ["server"] = "1.1.1.1", ["detour"] = Best }, new JsonObject { ["type"] = "local", ["tag"] = "local" }),
                ["final"] = "remote",
            },
            ["inbounds"] = new JsonArray(new JsonObject
            {
                ["type"] = "tun", ["address"] = new JsonArray("172.19.0.1/30", "fdfe:dcba:9876::1/126"), ["auto_route"] = true, ["strict_route"] = true,
            }),
            ["outbounds"] = new JsonArray(
            [
                new JsonObject { ["type"] = "urltest", ["tag"] = Best, ["outbounds"] = known.Select(server => server.Title).ToJson() },
                .. known.Select(Describe),
                new JsonObject { ["type"] = "direct", ["tag"] = "direct" },
            ]),
            ["route"] = new JsonObject
            {
                ["rules"] = new JsonArray(
                    new JsonObject { ["action"] = "sniff" }, new JsonObject { ["protocol"] = "dns", ["action"] = "hijack-dns" },
                    new JsonObject { ["ip_is_private"] = true, ["outbound"] = "direct" }),
                ["final"] = Best,
                ["auto_detect_interface"] = true,
                ["default_domain_resolver"] = "local",
            },
        };
    }

    private static JsonObject Describe(ClientServer server)
    {
        var outbound = new JsonObject
        {
            ["type"] = server.Protocol, ["tag"] = server.Title, ["server"] = server.Host, ["server_port"] = server.Port, [server.Protocol == "trojan" ? "password" : "uuid"] = server.Id,
        };
        if (server.Flow.Length > 0)
        {
            outbound["flow"] = server.Flow;
        }

        if (server.Security != "none")
        {
            var tls = new JsonObject { ["enabled"] = true, ["server_name"] = server.ServerName, ["utls"] = new JsonObject { ["enabled"] = true, ["fingerprint"] = server.Fingerprint } };
            if (server.Alpn.Count > 0)
            {
                tls["alpn"] = server.Alpn.ToJson();
            }

            if (server.Security == "reality")
            {
                tls["reality"] = new JsonObject { ["enabled"] = true, ["public_key"] = server.PublicKey, ["short_id"] = server.ShortId };
            }

            outbound["tls"] = tls;
        }

        if (server.Network != "tcp")
        {
            outbound["transport"] = server.Network == "grpc" ? new JsonObject { ["type"] = "grpc", ["service_name"] = server.ServiceName }
                : server.Network == "ws" ? new JsonObject { ["type"] = "ws", ["path"] = server.Path, ["headers"] = new JsonObject { ["Host"] = server.RequestHost } }
                : new JsonObject { ["type"] = "httpupgrade", ["path"] = server.Path, ["host"] = server.RequestHost };
        }

        return outbound;
    }
}
