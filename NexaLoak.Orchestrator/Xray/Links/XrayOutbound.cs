using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Xray.Config;

namespace NexaLoak.Orchestrator.Xray.Links;

/// <summary>Writes an entry as an outbound for Xray or V2Ray. Pure functions.</summary>
internal static class XrayOutbound
{
    private const int HysteriaVersion = 2;

    /// <summary>The whole outbound.</summary>
    public static JsonObject Of(ClientServer server, string tag)
    {
        var outbound = new JsonObject
        {
            ["tag"] = tag,
            ["protocol"] = server.Protocol,
            ["settings"] = Settings(server),
            ["streamSettings"] = Stream(server),
        };
        if (server.IsSingle && server.Flow.Length == 0 && server.Network is not ("xhttp" or "hysteria"))
        {
            outbound["mux"] = new JsonObject { ["enabled"] = true, ["concurrency"] = 8 };
        }

        return outbound;
    }

    /// <summary>The address, and the credentials unless the transport has them.</summary>
    public static JsonObject Settings(ClientServer server)
    {
        var place = new JsonObject { ["address"] = server.Host, ["port"] = server.Port };
        if (server.Protocol == "hysteria")
        {
            return place.With("version", HysteriaVersion);
        }

        if (server.Protocol is "trojan" or "shadowsocks")
        {
            return new JsonObject { ["servers"] = new JsonArray(place.With("password", server.Secret).With("method", server.Cipher)) };
        }

        JsonObject user =
            server.Protocol == "vmess"
                ? new JsonObject
                {
                    ["id"] = server.Id,
                    ["alterId"] = server.AlterId,
                    ["security"] = "auto",
                }
                : new JsonObject { ["id"] = server.Id, ["encryption"] = server.Encryption }.With("flow", server.Flow);
        return new JsonObject { ["vnext"] = new JsonArray(place.With("users", new JsonArray(user))) };
    }

    /// <summary>The same as <see cref="Settings"/>, without the lists of servers and users.</summary>
    public static JsonObject FlatSettings(ClientServer server)
    {
        var place = new JsonObject { ["address"] = server.Host, ["port"] = server.Port };
        return server.Protocol switch
        {
            "hysteria" => Settings(server),
            "trojan" or "shadowsocks" => place.With("password", server.Secret).With("method", server.Cipher),
            "vmess" => place.With("id", server.Id).With("security", "auto"),
            _ => place.With("id", server.Id).With("encryption", server.Encryption).With("flow", server.Flow),
        };
    }

    /// <summary>The value of <c>realitySettings</c>.</summary>
    public static JsonObject Reality(ClientServer server) =>
        new()
        {
            ["serverName"] = server.ServerName,
            ["fingerprint"] = server.Fingerprint,
            ["publicKey"] = server.PublicKey,
            ["shortId"] = server.ShortId,
        };

    /// <summary>The value of <c>streamSettings</c>.</summary>
    public static JsonObject Stream(ClientServer server)
    {
        JsonObject? security = server.Security switch
        {
            "tls" => new JsonObject { ["serverName"] = server.ServerName, ["fingerprint"] = server.Fingerprint }.With("alpn", server.Alpn),
            "reality" => Reality(server),
            _ => null,
        };
        return new JsonObject { ["network"] = server.Network, ["security"] = server.Security }
            .With($"{server.Security}Settings", security)
            .With($"{server.Network}Settings", Transport(server))
            .With("finalmask", server.SalamanderPassword.Length > 0 ? Salamander(server.SalamanderPassword) : Parse(server.ClientMask));
    }

    private static JsonObject Salamander(string password) =>
        new()
        {
            ["udp"] = new JsonArray(
                new JsonObject
                {
                    ["type"] = "salamander",
                    ["settings"] = new JsonObject { ["password"] = password },
                }
            ),
        };

    private static JsonObject? Transport(ClientServer server)
    {
        JsonObject? header = server.HeaderType.Length == 0 ? null : new JsonObject { ["type"] = server.HeaderType };
        string[] hosts = server.RequestHost.Length == 0 ? [] : [server.RequestHost];
        JsonObject settings = [];
        return server.Network switch
        {
            "tcp" when header is not null => settings.With(
                "header",
                header.With(
                    "request",
                    new JsonObject { ["path"] = new JsonArray(server.Path) }.With("headers", new JsonObject().With("Host", hosts))
                )
            ),

            // V2Ray reads only the header.
            "ws" => settings
                .With("path", server.Path)
                .With("host", server.RequestHost)
                .With("headers", new JsonObject().With("Host", server.RequestHost)),
            "httpupgrade" or "xhttp" => settings
                .With("path", server.Path)
                .With("host", server.RequestHost)
                .With("mode", server.Mode)
                .With("extra", Parse(server.Extra)),
            "grpc" => settings
                .With("serviceName", server.ServiceName)
                .With("authority", server.RequestHost)
                .With("multiMode", server.Mode == "multi" ? JsonValue.Create(true) : null),
            "http" => settings.With("path", server.Path).With("host", hosts),
            "hysteria" => settings.With("version", HysteriaVersion).With("auth", server.Id),
            "kcp" => settings.With("header", header).With("seed", server.Seed),
            "quic" => settings.With("header", header).With("security", server.Mode).With("key", server.Seed),
            _ => null,
        };
    }

    private static JsonNode? Parse(string json) => json.Length == 0 ? null : JsonNode.Parse(json);
}
