using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Xray.Config;

namespace NexaLoak.Orchestrator.Xray.Server;

/// <summary>Which limits hold on an inbound. Each is <c>null</c> if it holds, and otherwise says why not and what to change.</summary>
/// <param name="Quota">Traffic is counted as it passes, and stops when the quota is used up.</param>
/// <param name="Devices">A user's devices are told apart, and those over the limit are disconnected.</param>
/// <param name="Disconnect">The connections of a user who loses access end, and nobody else's.</param>
internal sealed record InboundLimits(string? Quota, string? Devices, string? Disconnect)
{
    /// <summary>What does not hold behind the edge proxy, with any inbound.</summary>
    public const string BehindEdgeProxy =
        "behind this server's edge proxy, all devices of a user count as one. Let users with a device limit connect directly.";

    /// <summary>The longest expected time between a connection's start and its first line in the log.</summary>
    public const int HandshakeSeconds = 3;

    private const string UseChild = "Set vpn.run to child.";
    private const string ProxyAddress = "The engine sees the proxy's address instead of the client's, so devices are miscounted.";

    private static readonly InboundLimits AllHold = new(null, null, null);

    /// <summary>Judges an inbound. A proxy is assumed if the inbound is local, has a public address or trusts a proxy's headers.</summary>
    /// <param name="inbound">An inbound of the operator's config, with its <c>nexaloak</c> keys.</param>
    /// <param name="address">The server's address.</param>
    /// <param name="engine">The engine that runs it.</param>
    /// <param name="run">Who runs the engine.</param>
    public static InboundLimits Of(Inbound inbound, string address, EngineKind engine, VpnRun run)
    {
        JsonObject[] seats = [.. inbound.Seats];
        if (seats.Length == 0)
        {
            return None("The fleet's users have no access here. Add a client with \"${user}\".");
        }

        if (run is VpnRun.Elsewhere)
        {
            return None($"The node does not run the engine. {UseChild}");
        }

        if (run is VpnRun.Unit)
        {
            return new InboundLimits(
                $"Traffic is not counted while the engine runs in its own unit. {UseChild}",
                $"Devices are not counted while the engine runs in its own unit. {UseChild}",
                $"Every user change restarts the engine, which disconnects all users. {UseChild}"
            );
        }

        InboundLimits limits = Of(inbound, address, engine);
        return engine is EngineKind.Xray && SpliceSettings.IsForced(inbound) && seats.Any(seat => $"{seat["flow"]}".Length > 0)
            ? limits with
            {
                Quota =
                    "With splice and the PROXY protocol or several ports, a Vision download counts only when it ends. "
                    + "Remove the splice setting from \"env\".",
            }
            : limits;
    }

    private static InboundLimits Of(Inbound inbound, string address, EngineKind engine)
    {
        if (inbound.IsUdp)
        {
            return inbound.Transport.Name == "hysteria" && !inbound.HasProxy
                ? AllHold
                : AllHold with
                {
                    Devices = "Over UDP, a device counts only while it makes new requests. Use a transport over TCP.",
                };
        }

        Inbound[] listeners = [.. inbound.Outermost];
        if (inbound.Transport.Name == "domainsocket" || listeners.Any(one => one.Listener.IsSocket))
        {
            return NoSocket("Connections to a Unix socket have no address", "Listen on a port of 127.0.0.1.");
        }

        bool readsHeader = inbound.Transport.IsHttp && (engine is EngineKind.V2Ray || inbound.TrustsForwardedFor);
        bool readsProxyProtocol = listeners.Any(one => one.AcceptsProxyProtocol == true);
        if (inbound.Fronts.Any() && !FallbackAddresses.ArePassed(inbound, engine))
        {
            const string Cause = "The fallback does not pass the client's address";
            string remedy =
                engine is EngineKind.Xray || inbound.Transport.Name is "tcp" or "ws"
                    ? "Listen on 127.0.0.1, and set \"xver\": 1 in the fallback and acceptProxyProtocol in this inbound."
                    : "Use WebSocket, or give the inbound a public port.";
            return inbound.Listener.IsSocket
                ? NoSocket(Cause, remedy)
                : AllHold with
                {
                    Devices = $"{Cause}, so all devices count as one. {remedy}",
                };
        }

        bool isProxied =
            readsProxyProtocol
            || inbound.TrustsForwardedFor
            || inbound.HasProxy
            || listeners.Any(one => !one.Listener.IsOpenAt(address) || one.HasProxy);
        return !isProxied ? AllHold
            : readsHeader || readsProxyProtocol ? WithClientAddress(inbound, engine, readsHeader)
            : WithProxyAddress(inbound);
    }

    // The log names the proxy's socket.
    private static InboundLimits WithProxyAddress(Inbound inbound) =>
        new(
            null,
            inbound.Transport.IsHttp
                ? $"{ProxyAddress} Have the proxy set X-Forwarded-For, and set sockopt.trustedXForwardedFor to [\"X-Forwarded-For\"]. "
                    + "Disconnects can then affect other users. Xray before 26.6.22 reads that header without the setting."
                : $"{ProxyAddress} Have the proxy send the PROXY protocol, and set acceptProxyProtocol.",
            inbound.Transport.IsMultiplexed
                ? "If the proxy shares a connection between users, it ends for all of them. Turn off upstream keep-alive, or use WebSocket."
                : null
        );

    // The log names the client, and the socket can only be narrowed down by time.
    private static InboundLimits WithClientAddress(Inbound inbound, EngineKind engine, bool readsHeader)
    {
        (string source, string remedy) =
            !readsHeader ? ("the PROXY protocol", "Turn that off to disconnect only the user; devices are then miscounted.")
            : engine is EngineKind.Xray
                ? ("X-Forwarded-For", "Remove trustedXForwardedFor to disconnect only the user; devices are then miscounted.")
            : ("X-Forwarded-For", "Have the proxy drop that header to disconnect only the user; devices are then miscounted.");
        string others =
            $"With {source} the engine does not log the proxy's socket, so connections that other users opened up to "
            + $"{HandshakeSeconds} s before one of the user's requests end too. {remedy}";
        if (!readsHeader || !inbound.Transport.IsMultiplexed)
        {
            return AllHold with { Disconnect = others };
        }

        const string Reused = "If the proxy reuses its connections, as CDNs do, open transfers may continue.";
        const string Remedy = "Turn off upstream keep-alive, or use WebSocket.";
        return new InboundLimits($"{Reused} {Remedy} {remedy}", $"{Reused} {Remedy}", $"{Reused} {others}");
    }

    private static InboundLimits NoSocket(string cause, string remedy) =>
        new(
            $"{cause}, so open connections continue past the quota. {remedy}",
            $"{cause}, so devices are not counted. {remedy}",
            $"{cause}, so open connections continue. {remedy}"
        );

    private static InboundLimits None(string reason) => new(reason, reason, reason);
}
