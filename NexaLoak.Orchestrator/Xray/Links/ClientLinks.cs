using System.Buffers.Text;
using System.Globalization;
using System.Text;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Xray.Config;

namespace NexaLoak.Orchestrator.Xray.Links;

/// <summary>Writes the links by which phone apps take a server in, in the form that they have agreed on: a pure function.</summary>
internal static class ClientLinks
{
    /// <summary>The link.</summary>
    public static string Of(ClientServer server) => server switch
    {
        // SIP022 forbids Base64 here.
        { Protocol: "shadowsocks" } when Shadowsocks2022.IsCipher(server.Cipher) =>
            Url("ss", [server.Cipher, .. server.Secret.Split(':')], server, []),
        { Protocol: "shadowsocks" } =>
            Url("ss", [Base64Url.EncodeToString(Encoding.UTF8.GetBytes($"{server.Cipher}:{server.Id}"))], server, []),
        { Protocol: "vless" } => Url("vless", [server.Id], server, [("encryption", server.Encryption), .. Values(server)]),
        { Protocol: "hysteria" } => Url("hysteria2", [server.Id], server, HysteriaValues(server)),

        // More apps read this form, but it has no fields for the newer settings.
        { Protocol: "vmess", Security: not "reality", Extra: "", ClientMask: "" } =>
            $"vmess://{Convert.ToBase64String(Encoding.UTF8.GetBytes(DescribeVmess(server).ToJsonString()))}",
        _ => Url(server.Protocol, [server.Id], server, Values(server)),
    };

    private static string Url(string scheme, string[] account, ClientServer server, (string Key, string Value)[] values)
    {
        string host = server.Host.Contains(':', StringComparison.Ordinal) ? $"[{server.Host}]" : server.Host;
        string query = values.Length == 0 ? "" : $"?{Query(values)}";
        string title = Uri.EscapeDataString(server.Title);
        string user = string.Join(':', account.Select(Uri.EscapeDataString));
        return string.Create(CultureInfo.InvariantCulture, $"{scheme}://{user}@{host}:{server.Port}{query}#{title}");
    }

    private static (string Key, string Value)[] Values(ClientServer server) =>
    [
        ("security", server.Security), ("type", server.Network), ("headerType", server.HeaderType), ("path", server.Path),
        (server.Network == "grpc" ? "authority" : "host", server.RequestHost), ("serviceName", server.ServiceName),
        (server.Network == "quic" ? "quicSecurity" : "mode", server.Mode), (server.Network == "quic" ? "key" : "seed", server.Seed),
        ("extra", server.Extra), ("fm", server.ClientMask), ("sni", server.ServerName), ("alpn", string.Join(',', server.Alpn)),
        ("fp", server.Security == "none" ? "" : server.Fingerprint), ("pbk", server.PublicKey), ("sid", server.ShortId),
        ("flow", server.Flow),

        // Marzban's spelling, for the apps that do not read "fm".
        ("fragment", server.Fragment?.ToText() ?? ""),
    ];

    private static (string Key, string Value)[] HysteriaValues(ClientServer server) =>
    [
        ("sni", server.ServerName), ("alpn", string.Join(',', server.Alpn)),
        ("obfs", server.SalamanderPassword.Length > 0 ? "salamander" : ""), ("obfs-password", server.SalamanderPassword),
    ];

    // An empty value is left out.
    private static string Query(IEnumerable<(string Key, string Value)> values) =>
        string.Join('&', values.Where(value => value.Value.Length > 0).Select(value => $"{value.Key}={Uri.EscapeDataString(value.Value)}"));

    private static JsonObject DescribeVmess(ClientServer server) => new()
    {
        ["v"] = "2",
        ["ps"] = server.Title,
        ["add"] = server.Host,
        ["port"] = server.Port.ToString(CultureInfo.InvariantCulture),
        ["id"] = server.Id,
        ["aid"] = server.AlterId.ToString(CultureInfo.InvariantCulture),
        ["scy"] = "auto",
        ["net"] = server.Network == "http" ? "h2" : server.Network,
        ["type"] = (server.Network is "grpc" or "xhttp" ? server.Mode : server.HeaderType) is { Length: > 0 } type ? type : "none",
        ["host"] = server.Network == "quic" ? server.Mode : server.RequestHost,
        ["path"] = server.Network switch { "grpc" => server.ServiceName, "kcp" or "quic" => server.Seed, _ => server.Path },
        ["tls"] = server.Security == "none" ? "" : server.Security,
        ["sni"] = server.ServerName,
        ["alpn"] = string.Join(',', server.Alpn),
        ["fp"] = server.Security == "none" ? "" : server.Fingerprint,
    };
}
