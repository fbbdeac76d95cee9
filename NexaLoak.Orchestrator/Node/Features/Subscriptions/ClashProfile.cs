using System.Globalization;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using NexaLoak.Orchestrator.Features.Users;
using NexaLoak.Orchestrator.Features.Vpn.Merging;

namespace NexaLoak.Orchestrator.Features.Subscriptions;

/// <summary>Writes a profile for Clash Meta, which is YAML. So is JSON.</summary>
internal static partial class ClashProfile
{
    private const string Best = "auto";

    private static readonly JsonSerializerOptions Readable = new() { WriteIndented = true, Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    /// <summary>The profile. YAML lacks one thing that JSON has: a sign in two halves, as flags are written.</summary>
    public static string Write(IReadOnlyList<ClientServer> servers) => Halves().Replace(
        Of(servers).ToJsonString(Readable),
        halves => string.Concat(halves.Groups[1].Captures.Concat(halves.Groups[2].Captures).Select(half => (char)ushort.Parse(half.ValueSpan, NumberStyles.HexNumber, CultureInfo.InvariantCulture))));

    private static JsonObject Of(IReadOnlyList<ClientServer> servers) => new()
    {
        ["mixed-port"] = 7890,
        ["mode"] = "rule",
        ["proxies"] = new JsonArray([.. servers.Select(Describe)]),
        ["proxy-groups"] = new JsonArray(new JsonObject
        {
            ["name"] = Best, ["type"] = "url-test", ["proxies"] = servers.Select(server => server.Title).ToJson(), ["url"] = "https://www.gstatic.com/generate_204", ["interval"] = 180,
        }),
        ["rules"] = new JsonArray($"MATCH,{Best}"),
    };

    private static JsonObject Describe(ClientServer server)
    {
        var proxy = new JsonObject
        {
            ["name"] = server.Title, ["type"] = server.Protocol, ["server"] = server.Host, ["port"] = server.Port, [server.Protocol == "trojan" ? "password" : "uuid"] = server.Id,
            ["udp"] = true, ["network"] = server.Network,
        };
        if (server.Protocol == "vmess")
        {
            (proxy["alterId"], proxy["cipher"]) = (server.AlterId, "auto");
        }

        if (server.Flow.Length > 0)
        {
            proxy["flow"] = server.Flow;
        }

        if (server.Security != "none")
        {
            (proxy["tls"], proxy["client-fingerprint"], proxy[server.Protocol == "trojan" ? "sni" : "servername"]) = (true, server.Fingerprint, server.ServerName);
        }

        if (server.Alpn.Count > 0)
        {
            proxy["alpn"] = server.Alpn.ToJson();
        }

        if (server.Security == "reality")
        {
            proxy["reality-opts"] = new JsonObject { ["public-key"] = server.PublicKey, ["short-id"] = server.ShortId };
        }

        switch (server.Network)
        {
            case "ws":
                proxy["ws-opts"] = new JsonObject { ["path"] = server.Path, ["headers"] = new JsonObject { ["Host"] = server.RequestHost } };
                break;
            case "grpc":
                proxy["grpc-opts"] = new JsonObject { ["grpc-service-name"] = server.ServiceName };
                break;
            case "xhttp":
                proxy["xhttp-opts"] = new JsonObject { ["path"] = server.Path, ["host"] = server.RequestHost };
                break;
        }

        return proxy;
    }

    // Behind a backslash of its own it is no escape.
    [GeneratedRegex(@"(?<=(?<!\\)(?:\\\\)*)\\u(D[89AB][0-9A-F]{2})\\u(D[C-F][0-9A-F]{2})", RegexOptions.IgnoreCase)]
    private static partial Regex Halves();
}
