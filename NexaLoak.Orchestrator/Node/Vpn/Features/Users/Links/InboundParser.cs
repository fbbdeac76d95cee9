using System.Globalization;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Features.Subscriptions;
using NexaLoak.Orchestrator.Features.Vpn.Documents;
using NexaLoak.Orchestrator.Features.Vpn.Merging;

namespace NexaLoak.Orchestrator.Features.Users.Links;

/// <summary>Derives a client's settings from an inbound, for links, profiles and the health checks.</summary>
/// <param name="root">A server's config, with its placeholders filled in.</param>
/// <param name="address">The server's public address.</param>
/// <param name="domain">The service's domain.</param>
/// <param name="engine">The server's engine.</param>
internal sealed class InboundParser(JsonObject root, string address, string domain, ServerEngine engine)
{
    private static readonly string[] LocalPrefixes = ["/", "@", "127.", "::1", "localhost"];

    /// <summary>The clients of an inbound that stand for the fleet's users.</summary>
    public static IEnumerable<JsonObject> SeatsOf(JsonObject inbound) =>
        ((inbound["settings"] as JsonObject)?["clients"] as JsonArray ?? [])
            .OfType<JsonObject>()
            .Where(client => UserSeat.GroupOf(client) is not null);

    /// <summary>Whether an inbound is VLESS on plain TCP with TLS or REALITY.</summary>
    public static bool AllowsVision(JsonObject inbound) =>
        CheckAccess.ProtocolOf(inbound) == "vless"
        && TransportReader.NetworkOf(inbound) == "tcp"
        && SecurityReader.SecurityOf(inbound) is "tls" or "reality"
        && (TransportReader.SettingsOf([], inbound)["header"] as JsonObject)?.Text("type")?.ToLowerInvariant() is null or "none";

    /// <summary>The entry for a path, by default the first, without a title; or why there is none, with the remedy.</summary>
    public (ClientServer? Server, string? Refusal) ForApp(JsonObject inbound, JsonObject client, string id, ClientPath? path = null)
    {
        path ??= ClientPath.Of(inbound)[0];
        try
        {
            LinkRules.CheckAccount(inbound, client, engine);
            InboundRoute route = Route(inbound, client, id, path);
            ClientServer server = Publish(route, inbound, path);
            LinkRules.Check(server, root, inbound, route.Listener, engine);
            return (server, null);
        }
        catch (Exception error) when (error is NotSupportedException or OperatorException)
        {
            return (null, error.Message.TrimEnd('.'));
        }
    }

    /// <summary>How a client gets to an inbound, not counting a reverse proxy.</summary>
    /// <exception cref="NotSupportedException">Its security or encryption is unknown.</exception>
    /// <exception cref="OperatorException">A private key is invalid.</exception>
    public InboundRoute Route(JsonObject inbound, JsonObject client, string id, ClientPath? path = null)
    {
        ClientServer plain = TransportReader.Read(Account(inbound, client, id), root, inbound, engine);
        ClientServer own = SecurityReader.Read(plain, inbound, domain, engine);
        string? obstacle = null;
        bool hasOwnProxy = ClientPath.SharedBy(inbound) is not null || path?.Security is not null;
        IEnumerable<JsonObject> others = hasOwnProxy ? [] : root.Items("inbounds").OfType<JsonObject>();
        foreach (
            JsonObject outer in others
                .Where(other => other != inbound)
                .OrderBy(other => IsLocal(other) && ClientPath.ProxyOf(other) is null)
        )
        {
            foreach (JsonObject forward in ForwardsOf(outer, inbound))
            {
                try
                {
                    return new InboundRoute(Through(outer, forward, inbound, plain, own), outer);
                }
                catch (NotSupportedException error)
                {
                    obstacle ??= error.Message;
                }
            }
        }

        return new InboundRoute(own, inbound, obstacle);
    }

    private ClientServer Account(JsonObject inbound, JsonObject client, string id)
    {
        string protocol = CheckAccess.ProtocolOf(inbound);

        // The health check passes the settings themselves for an inbound with one password.
        bool hasServerKey = Shadowsocks2022.CipherOf(inbound).Length > 0 && client != inbound["settings"];
        string method =
            hasServerKey ? Shadowsocks2022.CipherOf(inbound)
            : protocol == "shadowsocks" ? client.Text("method") ?? ""
            : "";
        return new ClientServer
        {
            Title = "",
            Protocol = protocol,
            Host = "",
            Port = 0,
            Id = id,
            AlterId = client["alterId"] is JsonValue value && value.TryGetValue(out uint number) ? number : 0,
            Flow = client.Text("flow") ?? "",
            AllowsVision = engine.IsXray && AllowsVision(inbound),
            Cipher = ShadowsocksCiphers.Find(method)?.Name ?? method,
            ServerKey = hasServerKey ? Shadowsocks2022.ServerKeyOf(inbound) ?? "" : "",
            Encryption = protocol == "vless" ? VlessEncryption.For((inbound["settings"] as JsonObject)?.Text("decryption")) : "none",
        };
    }

    // The fallbacks that lead to the inner inbound, and the REALITY settings if it is their target and has no public port.
    private IEnumerable<JsonObject> ForwardsOf(JsonObject outer, JsonObject inner)
    {
        JsonObject security = SecurityReader.SettingsOf(outer);
        bool isTarget =
            IsLocal(inner)
            && SecurityReader.SecurityOf(outer) == "reality"
            && Fallbacks.LeadsTo(security["target"] ?? security["dest"], inner);
        return Fallbacks
            .Of(outer)
            .Where(fallback => Fallbacks.LeadsTo(Operators(fallback, "dest"), inner))
            .Concat(isTarget ? [security] : []);
    }

    // In an engine's config the default fallback may lead through the node, which passes connections on to the operator's destination.
    private static JsonNode? Operators(JsonObject forward, string key) =>
        forward[
            forward.ContainsKey(GateFallback.Otherwise) ? (key == "dest" ? GateFallback.Otherwise : GateFallback.OtherwiseVersion) : key
        ];

    private ClientServer Through(JsonObject outer, JsonObject forward, JsonObject inner, ClientServer plain, ClientServer own)
    {
        if ((Operators(forward, "xver")?.ToString() is not (null or "0")) != TransportReader.ExpectsProxyHeader(root, inner))
        {
            throw new NotSupportedException("set both xver where it is forwarded to and its acceptProxyProtocol, or neither");
        }

        // REALITY passes other clients' TLS on to its target untouched.
        if (forward == SecurityReader.SettingsOf(outer))
        {
            return own is { Security: "tls", IsDatagram: false }
                ? own
                : throw new NotSupportedException("the target of REALITY needs TLS over TCP");
        }

        bool isOuterPlain = SecurityReader.SecurityOf(outer) == "none";
        if (
            TransportReader.Read(plain with { HeaderType = "" }, root, outer, engine)
            is not { Network: "tcp", HeaderType: "", FinalMask: "" }
        )
        {
            throw new NotSupportedException("fallbacks need an outer inbound with plain TCP");
        }

        return isOuterPlain || own.Security == "none"
            ? Fallbacks.Select(isOuterPlain ? own : SecurityReader.Read(plain, outer, domain, engine), outer, forward)
            : throw new NotSupportedException("the outer inbound already terminates TLS. Remove this inbound's security");
    }

    private ClientServer Publish(InboundRoute route, JsonObject inbound, ClientPath path)
    {
        (ClientServer server, JsonObject listener, string? obstacle) = route;
        ClientPath? shared = ClientPath.SharedBy(listener);
        ClientPath? proxy = listener == inbound ? shared : ClientPath.Of(listener)[0].Behind(shared);
        ClientPath endpoint = path.Behind(proxy);
        bool needsProxy = IsLocal(listener) || TransportReader.ExpectsProxyHeader(root, listener);
        if (needsProxy && !endpoint.HasEndpoint)
        {
            throw new NotSupportedException(
                obstacle
                    ?? $"it {(IsLocal(listener) ? "listens only on this machine" : "expects the PROXY protocol")}. Behind a reverse "
                        + "proxy, add \"nexaloak\": { \"public\": { \"port\": 443, \"security\": \"tls\" } } to the inbound"
            );
        }

        int port = endpoint.Port ?? (needsProxy || endpoint.Security is not null ? ClientPath.HttpsPort : PortOf(listener));
        return PathSettings.Apply(server with { Host = address, Port = port }, path, proxy, domain);
    }

    private static int PortOf(JsonObject listener) =>
        ushort.TryParse(listener["port"]?.ToString().Split('-', ',')[0], CultureInfo.InvariantCulture, out ushort port)
        && port > 0
        && (listener["allocate"] as JsonObject)?.Text("strategy") != "random"
            ? port
            : throw new NotSupportedException("it has no fixed port. Set one");

    private bool IsLocal(JsonObject inbound) =>
        inbound.Text("listen") is { } listen
        && listen != address
        && LocalPrefixes.Any(prefix => listen.StartsWith(prefix, StringComparison.Ordinal));
}
