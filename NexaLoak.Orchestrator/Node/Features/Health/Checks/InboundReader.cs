using System.Globalization;
using System.Net;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Features.Users;
using NexaLoak.Orchestrator.Features.Users.Links;
using NexaLoak.Orchestrator.Features.Vpn.Certificates;
using NexaLoak.Orchestrator.Features.Vpn.Engines;
using NexaLoak.Orchestrator.Features.Vpn.Merging;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Health;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Features.Health.Checks;

/// <summary>Derives from an engine's configuration how a client connects to each inbound. A pure function.</summary>
internal static class InboundReader
{
    /// <summary>The most inbounds and paths that are checked, so that their results fit in one report.</summary>
    public const int MaxInbounds = 20;

    public const string PlaintextRefusal = "Xray does not connect to a public address without TLS";

    private const int MaxNameLength = 64;

    private static readonly string[] ServerOnlyKeys = ["sockopt", "tlsSettings", "realitySettings", "security"];

    /// <summary>The inbounds that can be checked, and a result for each of the others.</summary>
    /// <param name="root">The configuration that the engine runs.</param>
    /// <param name="user">The check user's UUID.</param>
    /// <param name="domain">The fleet's domain.</param>
    /// <param name="isXray">Whether the engine is Xray.</param>
    public static (List<CheckedInbound> Inbounds, List<CheckResult> Unchecked) Read(
        JsonObject root,
        string user,
        string domain,
        bool isXray
    )
    {
        JsonObject[] all = [.. CheckAccess.UserInbounds(root)];
        var parser = new InboundParser(root, address: "", domain, ServerEngine.Of(isXray ? EngineKind.Xray : EngineKind.V2Ray, name: ""));
        (List<CheckedInbound> inbounds, List<CheckResult> skipped) = ([], []);

        // Where every inbound is a reserve, none has another to fall back on.
        bool hasPrimary = !all.All(CheckAccess.IsReserve);
        foreach (JsonObject inbound in all.Take(MaxInbounds))
        {
            try
            {
                CheckedInbound described = Describe(root, inbound, RouteTo(parser, inbound, user), isXray);
                inbounds.Add(described with { IsReserve = hasPrimary && CheckAccess.IsReserve(inbound) });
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

    /// <summary>Whether Xray would refuse the client's whole configuration for an entry at an address.</summary>
    public static bool IsPlaintext(ClientServer entry, IPAddress address) =>
        entry is { Security: "none", Protocol: "vless" or "trojan", Encryption: "none" } && !IPAddress.IsLoopback(address);

    private static InboundRoute RouteTo(InboundParser parser, JsonObject inbound, string user)
    {
        JsonObject settings = inbound["settings"] as JsonObject ?? [];
        return (CheckAccess.ProtocolOf(inbound), CheckAccess.Find(inbound, user)) switch
        {
            ("shadowsocks", _) when settings.Text("network") == "udp" => throw new NotSupportedException("its protocol is not supported"),
            (_, { } client) => parser.Route(inbound, client, user),
            ("vless" or "vmess" or "trojan", _) => throw new NotSupportedException("it has no check user yet"),
            ("shadowsocks", _) when settings["clients"] is null && settings["users"] is null => parser.Route(
                inbound,
                settings,
                settings.Text("password") ?? ""
            ),
            _ => throw new NotSupportedException("its protocol is not supported"),
        };
    }

    private static CheckedInbound Describe(JsonObject root, JsonObject inbound, InboundRoute route, bool isXray)
    {
        if (TransportReader.ExpectsProxyHeader(root, route.Listener))
        {
            throw new NotSupportedException("it expects the PROXY protocol");
        }

        IPEndPoint endPoint = EndPointOf(route.Listener);
        ClientServer server = route.Server with { Host = endPoint.Address.ToString(), Port = endPoint.Port };
        JsonObject stream = server.Protocol == "hysteria" ? XrayOutbound.Stream(server) : TransportOf(inbound);
        var outbound = new JsonObject
        {
            ["protocol"] = server.Protocol,
            ["settings"] = XrayOutbound.Settings(server),
            ["streamSettings"] = stream,
        };
        var result = new CheckedInbound(NameOf(inbound), endPoint, outbound) { IsDatagram = server.IsDatagram };
        switch (server)
        {
            case { Security: "none" } when isXray && IsPlaintext(server, endPoint.Address):
                throw new NotSupportedException(PlaintextRefusal);
            case { Security: "tls" }:
                stream["security"] = "tls";
                stream["tlsSettings"] = new JsonObject
                {
                    ["serverName"] = server.ServerName,
                    ["alpn"] = server.Alpn.Count > 0 ? server.Alpn.ToJson() : null,
                };
                return result with { ServerName = server.ServerName, Certificates = CertificateItems.Of(route.Listener) };
            case { Security: "reality" }:
                (stream["security"], stream["realitySettings"]) = ("reality", XrayOutbound.Reality(server));
                return result with
                {
                    ServerName = server.ServerName,
                    RealityTarget = RealityTarget.Of(route.Listener) ?? server.ServerName,
                };
            default:
                return result;
        }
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

    private static IPEndPoint EndPointOf(JsonObject listener)
    {
        string listen = listener.Text("listen") is null or "" or "0.0.0.0" or "::" or "localhost" ? "127.0.0.1" : listener.Text("listen")!;
        return
            IPAddress.TryParse(listen, out IPAddress? address)
            && ushort.TryParse(listener["port"]?.ToString().Split('-', ',')[0], CultureInfo.InvariantCulture, out ushort port)
            && port > 0
            && (listener["allocate"] as JsonObject)?.Text("strategy") != "random"
            ? new IPEndPoint(address, port)
            : throw new NotSupportedException("it has no fixed IP address and port");
    }

    private static string NameOf(JsonObject inbound) =>
        FleetRules.ToText(
            inbound.Text("tag") is { Length: > 0 } tag && !tag.StartsWith("nexaloak-", StringComparison.Ordinal)
                ? tag
                : $"{CheckAccess.ProtocolOf(inbound)}:{inbound["port"]}",
            MaxNameLength
        );
}
