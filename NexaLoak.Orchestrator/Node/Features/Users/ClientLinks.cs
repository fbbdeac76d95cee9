using System.Globalization;
using System.Text;
using System.Text.Json.Nodes;

namespace NexaLoak.Orchestrator.Features.Users;

/// <summary>Writes the links by which phone apps take a server in, in the form that they have agreed on: a pure function.</summary>
internal static class ClientLinks
{
    /// <summary>The link.</summary>
    public static string Of(ClientServer server) => server.Protocol switch
    {
        "vmess" => $"vmess://{Convert.ToBase64String(Encoding.UTF8.GetBytes(DescribeVmess(server).ToJsonString()))}",
        "trojan" => $"trojan://{Place(server)}?{Query(Values(server))}#{Uri.EscapeDataString(server.Title)}",
        _ => $"vless://{Place(server)}?{Query([("encryption", "none"), .. Values(server)])}#{Uri.EscapeDataString(server.Title)}",
    };

    private static string Place(ClientServer server) =>
        string.Create(CultureInfo.InvariantCulture, $"{server.Id}@{(server.Host.Contains(':', StringComparison.Ordinal) ? $"[{server.Host}]" : server.Host)}:{server.Port}");

    private static (string Key, string Value)[] Values(ClientServer server) =>
    [
        ("security", server.Security), ("type", server.Network), ("path", server.Path), ("host", server.RequestHost), ("serviceName", server.ServiceName), ("sni", server.ServerName),
        ("alpn", string.Join(',', server.Alpn)), ("fp", server.Security == "none" ? "" : server.Fingerprint), ("pbk", server.PublicKey), ("sid", server.ShortId), ("flow", server.Flow),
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
        ["net"] = server.Network,
        ["type"] = "none",
        ["host"] = server.RequestHost,
        ["path"] = server.Network == "grpc" ? server.ServiceName : server.Path,
        ["tls"] = server.Security == "none" ? "" : server.Security,
        ["sni"] = server.ServerName,
        ["alpn"] = string.Join(',', server.Alpn),
        ["fp"] = server.Security == "none" ? "" : server.Fingerprint,
    };
}
