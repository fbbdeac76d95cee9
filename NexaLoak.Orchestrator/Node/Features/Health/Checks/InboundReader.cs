using System.Net;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Fleet.Health;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Xray.Config;
using NexaLoak.Orchestrator.Xray.Links;
using NexaLoak.Orchestrator.Xray.Server;

namespace NexaLoak.Orchestrator.Features.Health.Checks;

/// <summary>Derives from an engine's configuration how a client connects to each inbound. A pure function.</summary>
internal static class InboundReader
{
    /// <summary>The most inbounds and paths that are checked, so that their results fit in one report.</summary>
    public const int MaxInbounds = 20;

    public const string PlaintextRefusal = "Xray does not connect to a public address without TLS";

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
        Inbound[] all = [.. root.UserInbounds];
        var parser = new InboundParser(address: "", domain, ServerEngine.Of(isXray ? EngineKind.Xray : EngineKind.V2Ray, name: ""));
        (List<CheckedInbound> inbounds, List<CheckResult> skipped) = ([], []);

        // Where every inbound is a reserve, none has another to fall back on.
        bool hasPrimary = all.Any(inbound => !inbound.IsReserve);
        foreach (Inbound inbound in all.Take(MaxInbounds))
        {
            try
            {
                CheckedInbound described = Describe(inbound, RouteTo(parser, inbound, user), isXray);
                inbounds.Add(described with { IsReserve = hasPrimary && inbound.IsReserve });
            }
            catch (Exception error) when (error is NotSupportedException or OperatorException)
            {
                skipped.Add(new CheckResult(inbound.Name, "", CheckStage.Unchecked, error.Message));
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

    private static InboundRoute RouteTo(InboundParser parser, Inbound inbound, string user)
    {
        JsonObject settings = inbound.Settings;
        return (inbound.Protocol, CheckAccess.Find(inbound, user)) switch
        {
            ("shadowsocks", _) when !inbound.IsUdp && !inbound.Networks.Contains("tcp") => throw new NotSupportedException(
                "its protocol is not supported"
            ),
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

    private static CheckedInbound Describe(Inbound inbound, InboundRoute route, bool isXray)
    {
        if (route.Listener.AcceptsProxyProtocol == true)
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
        var result = new CheckedInbound(inbound.Name, endPoint, outbound) { IsDatagram = server.IsDatagram };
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
                return result with { ServerName = server.ServerName, RealityTarget = route.Listener.Target ?? server.ServerName };
            default:
                return result;
        }
    }

    // Both ends of a transport take the same settings, so a copy also covers transports and keys that are unknown here.
    private static JsonObject TransportOf(Inbound inbound)
    {
        JsonObject stream = inbound.Stream.DeepClone().AsObject();
        Array.ForEach(ServerOnlyKeys, key => stream.Remove(key));
        foreach (JsonObject part in stream.Select(part => part.Value).OfType<JsonObject>())
        {
            part.Remove(Inbound.AcceptProxyProtocol);
        }

        return stream;
    }

    private static IPEndPoint EndPointOf(Inbound inbound) =>
        inbound is { Listener.OwnAddress: { } address, FixedPort: { } port }
            ? new IPEndPoint(address, port)
            : throw new NotSupportedException("it has no fixed IP address and port");
}
