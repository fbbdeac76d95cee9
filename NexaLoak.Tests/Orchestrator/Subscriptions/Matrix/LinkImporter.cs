using System.Buffers.Text;
using System.Collections.Specialized;
using System.Globalization;
using System.Text;
using System.Text.Json.Nodes;
using System.Web;

namespace NexaLoak.Tests.Orchestrator.Subscriptions.Matrix;

/// <summary>
/// Turns a link into an outbound as an app does, by the published formats: Xray's share link proposal, v2rayN's VMess JSON, SIP002
/// and Hysteria's URI scheme. It shares no code with the writers.
/// </summary>
internal static class LinkImporter
{
    /// <summary>The link with its Base64 part decoded.</summary>
    public static string Decode(string link) =>
        link.Split("://", 2) switch
        {
            ["vmess", var json] when !json.Contains('@') => $"vmess://{Encoding.UTF8.GetString(Convert.FromBase64String(json))}",
            ["ss", var rest] when rest.Split('@', 2) is [var user, var place] && !user.Contains(':') =>
                $"ss://{Encoding.UTF8.GetString(Base64Url.DecodeFromChars(user))}@{place}",
            _ => link,
        };

    /// <summary>The outbound. Its tag is the link's title.</summary>
    public static JsonObject Import(string link)
    {
        string text = Decode(link);
        if (text.StartsWith("vmess://{", StringComparison.Ordinal))
        {
            return ImportVmess(JsonNode.Parse(text["vmess://".Length..])!.AsObject());
        }

        var url = new Uri(text);
        if (url.Scheme == "hysteria2")
        {
            return ImportHysteria(url, HttpUtility.ParseQueryString(url.Query));
        }

        return Outbound(
            url.Scheme,
            Uri.UnescapeDataString(url.Fragment[1..]),
            new JsonObject { ["address"] = url.Host, ["port"] = url.Port },
            url.UserInfo,
            HttpUtility.ParseQueryString(url.Query)
        );
    }

    private static JsonObject ImportHysteria(Uri url, NameValueCollection query)
    {
        JsonObject mask = Fields(("type", query["obfs"]), ("settings", Fields(("password", query["obfs-password"]))));
        JsonObject stream = Fields(
            ("network", "hysteria"),
            ("security", "tls"),
            ("tlsSettings", Fields(("serverName", query["sni"]), ("alpn", List(query["alpn"])))),
            ("hysteriaSettings", Fields(("version", 2), ("auth", url.UserInfo))),
            ("finalmask", query["obfs"] is null ? null : Fields(("udp", new JsonArray(mask))))
        );
        return Fields(
            ("tag", Uri.UnescapeDataString(url.Fragment[1..])),
            ("protocol", "hysteria"),
            ("settings", Fields(("version", 2), ("address", url.Host), ("port", url.Port))),
            ("streamSettings", stream)
        );
    }

    private static JsonObject ImportVmess(JsonObject json)
    {
        var query = new NameValueCollection();
        string network = (string)json["net"]!;
        string type = network is "grpc" or "xhttp" ? "mode" : "headerType";
        string path = network switch
        {
            "kcp" => "seed",
            "grpc" => "serviceName",
            _ => "path",
        };
        foreach (string pair in $"net:type tls:security host:host sni:sni alpn:alpn fp:fp type:{type} path:{path}".Split(' '))
        {
            query[pair.Split(':')[1]] = (string?)json[pair.Split(':')[0]] is { Length: > 0 } value and not "none" ? value : null;
        }

        var server = new JsonObject
        {
            ["address"] = (string?)json["add"],
            ["port"] = int.Parse((string)json["port"]!, CultureInfo.InvariantCulture),
        };
        return Outbound("vmess", (string)json["ps"]!, server, (string)json["id"]!, query);
    }

    private static JsonObject Outbound(string scheme, string title, JsonObject server, string user, NameValueCollection query)
    {
        switch (scheme)
        {
            case "ss":
                (server["method"], server["password"]) = (user.Split(':')[0], Uri.UnescapeDataString(user.Split(':', 2)[1]));
                break;
            case "trojan":
                server["password"] = user;
                break;
            default:
                server["users"] = new JsonArray(Fields(("id", user), ("encryption", query["encryption"]), ("flow", query["flow"])));
                break;
        }

        return Fields(
            ("tag", title),
            ("protocol", scheme == "ss" ? "shadowsocks" : scheme),
            ("settings", Fields((scheme is "ss" or "trojan" ? "servers" : "vnext", new JsonArray(server)))),
            ("streamSettings", Stream(query))
        );
    }

    private static JsonObject Stream(NameValueCollection query)
    {
        string network = query["type"] ?? "tcp";
        string security = query["security"] ?? "none";
        JsonObject handshake = Fields(
            ("serverName", query["sni"]),
            ("fingerprint", query["fp"]),
            ("alpn", List(query["alpn"])),
            ("publicKey", query["pbk"]),
            ("shortId", query["sid"])
        );
        return Fields(
            ("network", network),
            ("security", security),
            ($"{security}Settings", security == "none" ? null : handshake),
            ($"{network}Settings", Transport(network, query)),
            ("finalmask", Json(query["fm"]))
        );
    }

    private static JsonObject Transport(string network, NameValueCollection query)
    {
        JsonObject? header = query["headerType"] is { } type ? Fields(("type", type)) : null;
        if (network == "tcp" && header is not null)
        {
            header["request"] = Fields(("path", List(query["path"] ?? "/")), ("headers", Fields(("Host", List(query["host"])))));
        }

        return network switch
        {
            "tcp" or "kcp" => Fields(("header", header), ("seed", query["seed"])),
            "ws" => Fields(("path", query["path"]), ("headers", Fields(("Host", query["host"])))),
            "http" => Fields(("path", query["path"]), ("host", List(query["host"]))),
            "grpc" => Fields(
                ("serviceName", query["serviceName"]),
                ("authority", query["authority"]),
                ("multiMode", query["mode"] == "multi")
            ),
            _ => Fields(("path", query["path"]), ("host", query["host"]), ("mode", query["mode"]), ("extra", Json(query["extra"]))),
        };
    }

    private static JsonObject Fields(params (string Key, JsonNode? Value)[] fields) =>
        new(fields.Where(field => field.Value is not null).Select(field => KeyValuePair.Create(field.Key, field.Value)));

    private static JsonArray? List(string? text) => text is null ? null : new JsonArray([.. text.Split(',').Select(one => (JsonNode)one)]);

    private static JsonNode? Json(string? text) => text is null ? null : JsonNode.Parse(text);
}
