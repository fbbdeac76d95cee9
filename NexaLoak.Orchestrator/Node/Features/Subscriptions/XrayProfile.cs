using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Features.Users;
using NexaLoak.Orchestrator.Features.Vpn.Merging;

namespace NexaLoak.Orchestrator.Features.Subscriptions;

/// <summary>Writes configurations for apps that hand them to Xray as they are: one that changes servers by itself, and one for each server.</summary>
internal static class XrayProfile
{
    private const string Best = "auto";
    private const string Server = "server-";
    private const string Direct = "direct";
    private static readonly string[] Private = ["10.0.0.0/8", "127.0.0.0/8", "169.254.0.0/16", "172.16.0.0/12", "192.168.0.0/16", "::1/128", "fc00::/7", "fe80::/10"];

    /// <summary>The configurations.</summary>
    public static JsonArray Of(IReadOnlyList<ClientServer> servers) =>
        new([.. servers.Count > 1 ? [Configure(Best, servers)] : Array.Empty<JsonNode>(), .. servers.Select(server => Configure(server.Title, [server]))]);

    private static JsonObject Configure(string title, IReadOnlyList<ClientServer> servers)
    {
        var rules = new JsonArray(new JsonObject { ["type"] = "field", ["ip"] = Private.ToJson(), ["outboundTag"] = Direct });
        var routing = new JsonObject { ["domainStrategy"] = "AsIs", ["rules"] = rules };
        var root = new JsonObject
        {
            ["remarks"] = title,
            ["log"] = new JsonObject { ["loglevel"] = "warning" },
            ["dns"] = new JsonObject { ["servers"] = new JsonArray("1.1.1.1", "8.8.8.8") },
            ["inbounds"] = new JsonArray(Listen("socks", 10_808, new JsonObject { ["udp"] = true }), Listen("http", 10_809, [])),
            ["outbounds"] = new JsonArray([.. servers.Select((server, i) => Describe(server, $"{Server}{i + 1}")), new JsonObject { ["tag"] = Direct, ["protocol"] = "freedom" }]),
            ["routing"] = routing,
        };
        if (servers.Count > 1)
        {
            // Whoever does not answer a look each minute is passed over.
            root["observatory"] = new JsonObject { ["subjectSelector"] = new JsonArray(Server), ["probeUrl"] = "https://www.gstatic.com/generate_204", ["probeInterval"] = "1m" };
            routing["balancers"] = new JsonArray(new JsonObject { ["tag"] = Best, ["selector"] = new JsonArray(Server), ["strategy"] = new JsonObject { ["type"] = "leastPing" } });
            rules.Add((JsonNode)new JsonObject { ["type"] = "field", ["network"] = "tcp,udp", ["balancerTag"] = Best });
        }

        return root;
    }

    private static JsonObject Listen(string protocol, int port, JsonObject settings) => new()
    {
        ["tag"] = protocol, ["listen"] = "127.0.0.1", ["port"] = port, ["protocol"] = protocol, ["settings"] = settings,
        ["sniffing"] = new JsonObject { ["enabled"] = true, ["destOverride"] = new JsonArray("http", "tls") },
    };

    private static JsonObject Describe(ClientServer server, string tag)
    {
        JsonObject settings;
        if (server.Protocol == "trojan")
        {
            settings = new JsonObject { ["servers"] = new JsonArray(new JsonObject { ["address"] = server.Host, ["port"] = server.Port, ["password"] = server.Id }) };
        }
        else
        {
            JsonObject user = server.Protocol == "vmess" ? new JsonObject { ["id"] = server.Id, ["alterId"] = server.AlterId, ["security"] = "auto" }
                : server.Flow.Length > 0 ? new JsonObject { ["id"] = server.Id, ["encryption"] = "none", ["flow"] = server.Flow }
                : new JsonObject { ["id"] = server.Id, ["encryption"] = "none" };
            settings = new JsonObject { ["vnext"] = new JsonArray(new JsonObject { ["address"] = server.Host, ["port"] = server.Port, ["users"] = new JsonArray(user) }) };
        }

        var outbound = new JsonObject { ["tag"] = tag, ["protocol"] = server.Protocol, ["settings"] = settings, ["streamSettings"] = Carry(server) };
        if (server.IsSingle && server.Flow.Length == 0 && server.Network != "xhttp")
        {
            outbound["mux"] = new JsonObject { ["enabled"] = true, ["concurrency"] = 8 };
        }

        return outbound;
    }

    private static JsonObject Carry(ClientServer server)
    {
        var stream = new JsonObject { ["network"] = server.Network, ["security"] = server.Security };
        switch (server.Security)
        {
            case "tls":
                var tls = new JsonObject { ["serverName"] = server.ServerName, ["fingerprint"] = server.Fingerprint };
                if (server.Alpn.Count > 0)
                {
                    tls["alpn"] = server.Alpn.ToJson();
                }

                stream["tlsSettings"] = tls;
                break;
            case "reality":
                stream["realitySettings"] = new JsonObject
                {
                    ["serverName"] = server.ServerName, ["fingerprint"] = server.Fingerprint, ["publicKey"] = server.PublicKey, ["shortId"] = server.ShortId,
                };
                break;
        }

        switch (server.Network)
        {
            case "ws":
                stream["wsSettings"] = new JsonObject { ["path"] = server.Path, ["headers"] = new JsonObject { ["Host"] = server.RequestHost } };
                break;
            case "grpc":
                stream["grpcSettings"] = new JsonObject { ["serviceName"] = server.ServiceName };
                break;
            case "xhttp" or "httpupgrade":
                stream[$"{server.Network}Settings"] = new JsonObject { ["path"] = server.Path, ["host"] = server.RequestHost };
                break;
        }

        return stream;
    }
}
