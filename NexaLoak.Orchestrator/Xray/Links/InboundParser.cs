using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Xray.Config;

namespace NexaLoak.Orchestrator.Xray.Links;

/// <summary>Derives a client's settings from an inbound without placeholders, for links, profiles and the health checks.</summary>
/// <param name="address">The server's public address.</param>
/// <param name="domain">The service's domain.</param>
/// <param name="engine">The server's engine.</param>
internal sealed class InboundParser(string address, string domain, ServerEngine engine)
{
    /// <summary>The entry for a path, by default the first, without a title; or why there is none, with the remedy.</summary>
    public (ClientServer? Server, string? Refusal) ForApp(Inbound inbound, JsonObject client, string id, ClientPath? path = null)
    {
        path ??= ClientPath.Of(inbound)[0];
        try
        {
            LinkRules.CheckAccount(inbound, client, engine);
            InboundRoute route = Route(inbound, client, id, path);
            ClientServer server = Publish(route, inbound, path);
            LinkRules.Check(server, inbound, route.Listener, engine);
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
    public InboundRoute Route(Inbound inbound, JsonObject client, string id, ClientPath? path = null)
    {
        ClientServer plain = TransportReader.Read(Account(inbound, client, id), inbound, engine);
        ClientServer own = SecurityReader.Read(plain, inbound, domain, engine);
        string? obstacle = null;
        bool hasOwnProxy = ClientPath.SharedBy(inbound) is not null || path?.Security is not null;
        IEnumerable<Front> fronts = hasOwnProxy ? [] : inbound.Fronts.Where(front => !front.IsReality || IsLocal(inbound));
        foreach (Front front in fronts.OrderBy(front => IsLocal(front.Outer) && ClientPath.ProxyOf(front.Outer) is null))
        {
            try
            {
                return new InboundRoute(Through(front, inbound, plain, own), front.Outer);
            }
            catch (NotSupportedException error)
            {
                obstacle ??= error.Message;
            }
        }

        return new InboundRoute(own, inbound, obstacle);
    }

    private ClientServer Account(Inbound inbound, JsonObject client, string id)
    {
        string protocol = inbound.Protocol;

        // The health check passes the settings themselves for an inbound with one password.
        bool hasServerKey = Shadowsocks2022.CipherOf(inbound).Length > 0 && client != inbound.Settings;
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
            AllowsVision = engine.IsXray && inbound.AllowsVision,
            Cipher = ShadowsocksCiphers.NameOf(method) ?? method,
            ServerKey = hasServerKey ? Shadowsocks2022.ServerKeyOf(inbound) ?? "" : "",
            Encryption = protocol == "vless" ? VlessEncryption.For(inbound.Settings.Text("decryption")) : "none",
        };
    }

    private ClientServer Through(Front front, Inbound inner, ClientServer plain, ClientServer own)
    {
        Inbound outer = front.Outer;
        if ((front.ProxyVersion > 0) != (inner.AcceptsProxyProtocol == true))
        {
            throw new NotSupportedException("set both xver where it is forwarded to and its acceptProxyProtocol, or neither");
        }

        // REALITY passes other clients' TLS on to its target untouched.
        if (front.IsReality)
        {
            return own is { Security: "tls", IsDatagram: false }
                ? own
                : throw new NotSupportedException("the target of REALITY needs TLS over TCP");
        }

        bool isOuterPlain = outer.Security == "none";
        if (TransportReader.Read(plain with { HeaderType = "" }, outer, engine) is not { Network: "tcp", HeaderType: "", FinalMask: "" })
        {
            throw new NotSupportedException("fallbacks need an outer inbound with plain TCP");
        }

        return isOuterPlain || own.Security == "none"
            ? Fallbacks.Select(isOuterPlain ? own : SecurityReader.Read(plain, outer, domain, engine), outer, front.Settings)
            : throw new NotSupportedException("the outer inbound already terminates TLS. Remove this inbound's security");
    }

    private ClientServer Publish(InboundRoute route, Inbound inbound, ClientPath path)
    {
        (ClientServer server, Inbound listener, string? obstacle) = route;
        ClientPath? shared = ClientPath.SharedBy(listener);
        ClientPath? proxy = listener == inbound ? shared : ClientPath.Of(listener)[0].Behind(shared);
        ClientPath endpoint = path.Behind(proxy);
        bool needsProxy = IsLocal(listener) || listener.AcceptsProxyProtocol == true;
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

    private static int PortOf(Inbound listener) => listener.FixedPort ?? throw new NotSupportedException("it has no fixed port. Set one");

    private bool IsLocal(Inbound inbound) => !inbound.Listener.IsOpenAt(address);
}
