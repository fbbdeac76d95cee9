using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Features.Users.Links;
using NexaLoak.Orchestrator.Features.Vpn;
using NexaLoak.Orchestrator.Features.Vpn.Engines;
using NexaLoak.Orchestrator.Features.Vpn.Running;

namespace NexaLoak.Orchestrator.Features.Users;

/// <summary>Which limits hold on an inbound. Each is <c>null</c> if it holds, and otherwise says why not and what to change.</summary>
/// <param name="Quota">Traffic is counted as it passes, and stops when the quota is used up.</param>
/// <param name="Devices">A user's devices are told apart, and those over the limit are disconnected.</param>
/// <param name="Disconnect">The connections of a user who loses access end, and nobody else's.</param>
internal sealed record InboundLimits(string? Quota, string? Devices, string? Disconnect)
{
    /// <summary>What does not hold behind the edge proxy, with any inbound.</summary>
    public const string BehindEdgeProxy =
        "behind this server's edge proxy, all devices of a user count as one. Let users with a device limit connect directly.";

    private const string UseChild = "Set vpn.run to child.";
    private const string ProxyAddress = "The engine sees the proxy's address instead of the client's, so devices are miscounted.";

    private static readonly InboundLimits AllHold = new(null, null, null);

    /// <summary>Judges an inbound. A proxy is assumed if the inbound is local, has a public address or trusts a proxy's headers.</summary>
    /// <param name="document">The VPN config with its placeholders filled in, and with its <c>nexaloak</c> keys.</param>
    /// <param name="inbound">One of its inbounds.</param>
    /// <param name="engine">The engine that runs it.</param>
    /// <param name="run">Who runs the engine.</param>
    public static InboundLimits Of(JsonObject document, JsonObject inbound, EngineKind engine, VpnRun run)
    {
        JsonObject[] seats = [.. InboundParser.SeatsOf(inbound)];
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

        InboundLimits limits = Of(InboundPath.Of(document, inbound), engine);
        return engine is EngineKind.Xray && Splice.IsForced(document, inbound) && seats.Any(seat => $"{seat["flow"]}".Length > 0)
            ? limits with
            {
                Quota =
                    "With splice and the PROXY protocol or several ports, a Vision download counts only when it ends. "
                    + "Remove the splice setting from \"env\".",
            }
            : limits;
    }

    private static InboundLimits Of(InboundPath path, EngineKind engine)
    {
        if (path.IsUdp)
        {
            return path.Network == "hysteria" && !InboundPath.HasPublicAddress(path.Inbound)
                ? AllHold
                : AllHold with
                {
                    Devices = "Over UDP, a device counts only while it makes new requests. Use a transport over TCP.",
                };
        }

        if (path.Network == "domainsocket" || path.Listeners.Any(InboundPath.IsUnix))
        {
            return NoSocket("Connections to a Unix socket have no address", "Listen on a port of 127.0.0.1.");
        }

        bool readsHeader = path.IsHttp && (engine is EngineKind.V2Ray || path.TrustsForwardedFor);
        bool readsProxyProtocol = path.Listeners.Any(listener => InboundPath.AcceptsProxyProtocol(listener) == true);
        if (path.Fallbacks.Count > 0 && !FallbackAddresses.ArePassed(path, engine))
        {
            const string Cause = "The fallback does not pass the client's address";
            string remedy =
                engine is EngineKind.Xray || path.Network is "tcp" or "ws"
                    ? "Listen on 127.0.0.1, and set \"xver\": 1 in the fallback and acceptProxyProtocol in this inbound."
                    : "Use WebSocket, or give the inbound a public port.";
            return InboundPath.IsUnix(path.Inbound)
                ? NoSocket(Cause, remedy)
                : AllHold with
                {
                    Devices = $"{Cause}, so all devices count as one. {remedy}",
                };
        }

        bool isProxied =
            readsProxyProtocol
            || path.TrustsForwardedFor
            || path.Listeners.Any(InboundPath.IsLocal)
            || path.Listeners.Append(path.Inbound).Any(InboundPath.HasPublicAddress);
        return !isProxied ? AllHold
            : readsHeader || readsProxyProtocol ? WithClientAddress(path, engine, readsHeader)
            : WithProxyAddress(path);
    }

    // The log names the proxy's socket.
    private static InboundLimits WithProxyAddress(InboundPath path) =>
        new(
            null,
            path.IsHttp
                ? $"{ProxyAddress} Have the proxy set X-Forwarded-For, and set sockopt.trustedXForwardedFor to [\"X-Forwarded-For\"]. "
                    + "Disconnects can then affect other users. Xray before 26.6.22 reads that header without the setting."
                : $"{ProxyAddress} Have the proxy send the PROXY protocol, and set acceptProxyProtocol.",
            path.IsMultiplexed
                ? "If the proxy shares a connection between users, it ends for all of them. Turn off upstream keep-alive, or use WebSocket."
                : null
        );

    // The log names the client, and the socket can only be narrowed down by time.
    private static InboundLimits WithClientAddress(InboundPath path, EngineKind engine, bool readsHeader)
    {
        (string source, string remedy) =
            !readsHeader ? ("the PROXY protocol", "Turn that off to disconnect only the user; devices are then miscounted.")
            : engine is EngineKind.Xray
                ? ("X-Forwarded-For", "Remove trustedXForwardedFor to disconnect only the user; devices are then miscounted.")
            : ("X-Forwarded-For", "Have the proxy drop that header to disconnect only the user; devices are then miscounted.");
        string others =
            $"With {source} the engine does not log the proxy's socket, so connections that other users opened up to "
            + $"{ConnectionOwners.HandshakeSeconds} s before one of the user's requests end too. {remedy}";
        if (!readsHeader || !path.IsMultiplexed)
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
