using System.Globalization;
using System.Net;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Features.Users;
using NexaLoak.Orchestrator.Features.Vpn.Merging;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Health;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Features.Health.Checks;

/// <summary>Derives from an engine's configuration how a client connects to each inbound. A pure function.</summary>
internal static class InboundReader
{
    /// <summary>The most inbounds that are checked, so that their results fit in one report.</summary>
    public const int MaxInbounds = 20;

    private const int MaxNameLength = 64;

    private static readonly string[] ServerOnlyKeys = ["sockopt", "tlsSettings", "realitySettings", "security"];

    /// <summary>The inbounds that can be checked, and a result for each of the others.</summary>
    /// <param name="root">The configuration that the engine runs.</param>
    /// <param name="user">The check user's UUID.</param>
    /// <param name="domain">The fleet's domain.</param>
    /// <param name="isXray">Whether the engine is Xray.</param>
    public static (List<CheckedInbound> Inbounds, List<CheckResult> Unchecked) Read(JsonObject root, string user, string domain, bool isXray)
    {
        JsonObject[] all = [.. CheckAccess.UserInbounds(root)];
        (List<CheckedInbound> inbounds, List<CheckResult> skipped) = ([], []);
        foreach (JsonObject inbound in all.Take(MaxInbounds))
        {
            try
            {
                inbounds.Add(Describe(inbound, Door.Of(all, inbound, address: "") ?? inbound, user, domain, isXray));
            }
            catch (Exception error) when (error is NotSupportedException or OperatorException)
            {
                skipped.Add(new CheckResult(NameOf(inbound), "", CheckStage.Unchecked, error.Message));
            }
        }

        if (all.Length > MaxInbounds)
        {
            skipped.Add(new CheckResult("", "", CheckStage.Unchecked, $"the inbounds after the first {MaxInbounds}"));
        }

        return (inbounds, skipped);
    }

    // The inbound decides the protocol and the transport; the listener, usually the same, the address and the security.
    private static CheckedInbound Describe(JsonObject inbound, JsonObject listener, string user, string domain, bool isXray)
    {
        JsonObject outer = listener["streamSettings"] as JsonObject ?? [];
        if (outer.Select(part => part.Value).OfType<JsonObject>().Any(part => part["acceptProxyProtocol"]?.ToString() == "true"))
        {
            throw new NotSupportedException("it expects the PROXY protocol");
        }

        IPEndPoint endPoint = EndPointOf(listener);
        JsonObject stream = TransportOf(inbound);
        string network = (stream.Text("method") ?? stream.Text("network") ?? "").ToLowerInvariant();
        IReadOnlyList<string> alpn = (outer["tlsSettings"] as JsonObject)?.List("alpn") ?? [];
        var outbound = new JsonObject
        {
            ["protocol"] = CheckAccess.ProtocolOf(inbound),
            ["settings"] = Credentials(inbound, endPoint, user),
            ["streamSettings"] = stream,
        };
        var result = new CheckedInbound(NameOf(inbound), endPoint, outbound)
        {
            IsDatagram = network is "kcp" or "mkcp" or "quic" or "hysteria" || alpn is ["h3"],
        };
        return outer.Text("security")?.ToLowerInvariant() switch
        {
            null or "" or "none" => result,
            "tls" when result.IsDatagram && isXray => throw new NotSupportedException("Xray with TLS over UDP is not supported"),
            "tls" => WithTls(
                result,
                (outer["tlsSettings"] as JsonObject)?.Text("serverName") is { Length: > 0 } name ? name : domain,
                network is "ws" or "websocket" or "httpupgrade" ? ["http/1.1"] : alpn),
            "reality" when outer["realitySettings"] is JsonObject reality => WithReality(result, reality),
            _ => throw new NotSupportedException("its security setting is not supported"),
        };
    }

    private static CheckedInbound WithTls(CheckedInbound inbound, string name, IReadOnlyList<string> alpn)
    {
        JsonObject stream = inbound.Outbound.Part("streamSettings");
        stream["security"] = "tls";
        stream["tlsSettings"] = new JsonObject { ["serverName"] = name, ["alpn"] = alpn.Count > 0 ? alpn.ToJson() : null };
        return inbound with { ServerName = name };
    }

    private static CheckedInbound WithReality(CheckedInbound inbound, JsonObject reality)
    {
        string name = reality.List("serverNames") is [var first, ..] ? first : "";
        JsonObject stream = inbound.Outbound.Part("streamSettings");
        stream["security"] = "reality";
        stream["realitySettings"] = new JsonObject
        {
            ["serverName"] = name,
            ["fingerprint"] = "chrome",
            ["publicKey"] = ClientServer.PublicKeyOf(reality.Text("privateKey") ?? ""),
            ["shortId"] = reality.List("shortIds") is [var id, ..] ? id : "",
        };
        return inbound with { ServerName = name, RealityTarget = (reality["target"] ?? reality["dest"])?.ToString() ?? name };
    }

    // Both ends of a transport take the same settings, so a copy also covers transports and keys that are unknown here.
    private static JsonObject TransportOf(JsonObject inbound)
    {
        JsonObject stream = inbound["streamSettings"]?.DeepClone() as JsonObject ?? [];
        Array.ForEach(ServerOnlyKeys, key => stream.Remove(key));
        foreach (JsonObject part in stream.Select(part => part.Value).OfType<JsonObject>())
        {
            part.Remove("acceptProxyProtocol");
        }

        return stream;
    }

    private static JsonObject Credentials(JsonObject inbound, IPEndPoint endPoint, string user)
    {
        var server = new JsonObject { ["address"] = endPoint.Address.ToString(), ["port"] = endPoint.Port };
        JsonObject settings = inbound["settings"] as JsonObject ?? [];
        JsonObject? client = CheckAccess.Find(inbound, user)?.DeepClone().AsObject();
        switch (CheckAccess.ProtocolOf(inbound))
        {
            case "vless" or "vmess" or "trojan" when client is null:
                throw new NotSupportedException("it has no check user yet");
            case "vless" when settings.Text("decryption") is not (null or "none"):
                throw new NotSupportedException("VLESS encryption is not supported");
            case "vless":
                client!["encryption"] = "none";
                goto case "vmess";
            case "vmess":
                server["users"] = new JsonArray(client);
                return new JsonObject { ["vnext"] = new JsonArray(server) };
            case "trojan":
                server["password"] = user;
                return new JsonObject { ["servers"] = new JsonArray(server) };
            case "shadowsocks" when settings["clients"] is null && settings["users"] is null && settings.Text("network") != "udp":
                (server["method"], server["password"]) = (settings.Text("method"), settings.Text("password"));
                return new JsonObject { ["servers"] = new JsonArray(server) };
            default:
                throw new NotSupportedException("its protocol is not supported");
        }
    }

    private static IPEndPoint EndPointOf(JsonObject listener)
    {
        string listen = listener.Text("listen") is null or "" or "0.0.0.0" or "::" or "localhost" ? "127.0.0.1" : listener.Text("listen")!;
        return IPAddress.TryParse(listen, out IPAddress? address)
            && ushort.TryParse(listener["port"]?.ToString().Split('-', ',')[0], CultureInfo.InvariantCulture, out ushort port)
            && port > 0
            && (listener["allocate"] as JsonObject)?.Text("strategy") != "random"
                ? new IPEndPoint(address, port)
                : throw new NotSupportedException("it has no fixed IP address and port");
    }

    private static string NameOf(JsonObject inbound) => FleetRules.ToText(
        inbound.Text("tag") is { Length: > 0 } tag && !tag.StartsWith("nexaloak-", StringComparison.Ordinal)
            ? tag
            : $"{CheckAccess.ProtocolOf(inbound)}:{inbound["port"]}",
        MaxNameLength);
}
