using System.Collections.Specialized;
using System.Globalization;
using System.Net;
using System.Text.Json;
using System.Web;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Fleet.Vpn;
using NexaLoak.Orchestrator.Xray.Config;

namespace NexaLoak.Orchestrator.Xray.Links;

/// <summary>Reads a share link: the inverse of <see cref="ClientLinks"/>.</summary>
internal static class ShareLink
{
    /// <summary>The link's settings; <c>null</c> if it is malformed or of another protocol.</summary>
    public static ClientServer? Parse(string link)
    {
        try
        {
            return
                link.Split("://", 2) switch
                {
                    ["vmess", var body] when PastedLink.FromBase64(body) is { } json => FromVmess(JsonElement.Parse(json)),
                    ["vless" or "vmess" or "trojan" or "ss", _] => FromUrl(new Uri(link)),
                    ["hysteria2" or "hy2", _] => FromHysteria(new Uri(link)),
                    _ => null,
                }
                    is { Port: > 0 and <= IPEndPoint.MaxPort } server
                ? server with
                {
                    HeaderType = server.HeaderType == "none" ? "" : server.HeaderType,
                }
                : null;
        }
        catch (Exception error) when (error is JsonException or FormatException or InvalidOperationException or OverflowException)
        {
            return null;
        }
    }

    private static ClientServer FromUrl(Uri url)
    {
        NameValueCollection query = HttpUtility.ParseQueryString(url.Query);
        string user = Uri.UnescapeDataString(url.UserInfo);
        string[] account = url.Scheme == "ss" ? (PastedLink.FromBase64(user) ?? user).Split(':', 2) : ["", user];
        string[] keys = Shadowsocks2022.IsCipher(account[0]) ? account[^1].Split(':', 2) : [account[^1]];
        return new ClientServer
        {
            Title = Uri.UnescapeDataString(url.Fragment.TrimStart('#')),
            Protocol = url.Scheme == "ss" ? "shadowsocks" : url.Scheme,
            Host = url.IdnHost,
            Port = url.Port,
            Id = keys[^1],
            ServerKey = keys is [var shared, _] ? Shadowsocks2022.Normalize(shared, account[0]) ?? shared : "",
            Cipher = Shadowsocks2022.IsCipher(account[0]) ? account[0] : ShadowsocksCiphers.NameOf(account[0]) ?? "",
            Flow = Get("flow"),
            Encryption = Get("encryption", "none"),
            Network = Transport.Named(Get("type")).Name,
            HeaderType = Get("headerType"),
            Path = Get("path"),
            RequestHost = Get("host", Get("authority")),
            ServiceName = Get("serviceName"),
            Mode = Get("mode"),
            Seed = Get("seed"),
            Extra = Get("extra"),
            FinalMask = Get("fm"),
            Security = Get("security", "none"),
            ServerName = Get("sni"),
            Alpn = Get("alpn").Split(',', StringSplitOptions.RemoveEmptyEntries),
            PublicKey = Get("pbk"),
            ShortId = Get("sid"),
        };

        string Get(string key, string otherwise = "") => query[key] is { Length: > 0 } value ? value : otherwise;
    }

    private static ClientServer FromHysteria(Uri url)
    {
        NameValueCollection query = HttpUtility.ParseQueryString(url.Query);
        return new ClientServer
        {
            Title = Uri.UnescapeDataString(url.Fragment.TrimStart('#')),
            Protocol = HysteriaInbounds.Protocol,
            Network = HysteriaInbounds.Protocol,
            Host = url.IdnHost,
            Port = url.Port < 0 ? ClientPath.HttpsPort : url.Port,
            Id = Uri.UnescapeDataString(url.UserInfo),
            Security = "tls",
            ServerName = query["sni"] ?? "",
            Alpn = ["h3"],
            SalamanderPassword = query["obfs"] == "salamander" ? query["obfs-password"] ?? "" : "",
        };
    }

    private static ClientServer FromVmess(JsonElement fields)
    {
        string network = Transport.Named(Get("net")).Name;
        return new ClientServer
        {
            Title = Get("ps"),
            Protocol = "vmess",
            Host = Get("add"),
            Port = int.Parse(Get("port"), CultureInfo.InvariantCulture),
            Id = Get("id"),
            Network = network,
            HeaderType = network is "grpc" or "xhttp" ? "" : Get("type"),
            Mode = network is "grpc" or "xhttp" && Get("type") != "none" ? Get("type") : "",
            Path = network is "grpc" or "kcp" ? "" : Get("path"),
            ServiceName = network == "grpc" ? Get("path") : "",
            Seed = network == "kcp" ? Get("path") : "",
            RequestHost = Get("host"),
            Security = Get("tls").NullIfEmpty() ?? "none",
            ServerName = Get("sni"),
            Alpn = Get("alpn").Split(',', StringSplitOptions.RemoveEmptyEntries),
            PublicKey = Get("pbk"),
            ShortId = Get("sid"),
        };

        string Get(string key) => fields.TryGetProperty(key, out JsonElement value) ? value.ToString() : "";
    }
}
