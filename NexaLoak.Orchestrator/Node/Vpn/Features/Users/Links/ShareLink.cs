using System.Collections.Specialized;
using System.Globalization;
using System.Net;
using System.Text.Json;
using System.Web;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Features.Users.Administration;

namespace NexaLoak.Orchestrator.Features.Users.Links;

/// <summary>Reads a share link: the inverse of <see cref="ClientLinks"/>, except for Hysteria2.</summary>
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
        return new ClientServer
        {
            Title = Uri.UnescapeDataString(url.Fragment.TrimStart('#')),
            Protocol = url.Scheme == "ss" ? "shadowsocks" : url.Scheme,
            Host = url.IdnHost,
            Port = url.Port,
            Id = account[^1],
            Cipher = ShadowsocksCiphers.Find(account[0])?.Name ?? "",
            Flow = Get("flow"),
            Encryption = Get("encryption", "none"),
            Network = TransportReader.NameOf(Get("type")),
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

    private static ClientServer FromVmess(JsonElement fields)
    {
        string network = TransportReader.NameOf(Get("net"));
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
