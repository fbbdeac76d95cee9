using System.Collections.Specialized;
using System.Text;
using System.Web;

namespace NexaLoak.Benchmarks.Phones.Device;

/// <summary>Imports one VLESS link with REALITY, as an Xray app does.</summary>
internal static class PlainLink
{
    public const string Vision = "flow=xtls-rprx-vision";

    /// <summary>The REALITY links with a parameter, from a list in Base64.</summary>
    public static IEnumerable<Uri> In(string list, string parameter)
    {
        string[] wanted = ["security=reality", parameter];
        string[] lines = Encoding.UTF8.GetString(Convert.FromBase64String(list)).Split('\n');
        return lines.Where(line => wanted.All(line.Contains)).Select(line => new Uri(line));
    }

    public static string ConfigFor(Uri link, int socksPort = 10_808)
    {
        NameValueCollection query = HttpUtility.ParseQueryString(link.Query);
        return $$"""
            {
              "inbounds": [{
                "listen": "127.0.0.1", "port": {{socksPort}}, "protocol": "socks", "settings": { "udp": true },
                "sniffing": { "enabled": true, "destOverride": ["http", "tls"] }
              }],
              "outbounds": [{
                "protocol": "vless",
                "settings": {
                  "address": "{{link.IdnHost}}", "port": {{link.Port}}, "id": "{{link.UserInfo}}", "encryption": "none",
                  "flow": "{{query["flow"]}}"
                },
                "streamSettings": {
                  "network": "{{query["type"]}}", "xhttpSettings": { "path": "{{query["path"]}}" }, "security": "reality",
                  "realitySettings": {
                    "serverName": "{{query["sni"]}}", "publicKey": "{{query["pbk"]}}", "shortId": "{{query["sid"]}}",
                    "fingerprint": "{{query["fp"]}}"
                  }
                }
              }]
            }
            """;
    }
}
