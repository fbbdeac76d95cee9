using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Features.Users;
using NexaLoak.Orchestrator.Features.Vpn.Documents;

namespace NexaLoak.Orchestrator.Features.Subscriptions;

/// <summary>How Xray fails over within a group. It probes even while it is unused, so only a few members are probed all the time.</summary>
/// <param name="Probed">The members that are probed all the time. The quickest one carries the traffic.</param>
/// <param name="Standby">The members that <see cref="XrayStandby"/> probes only while those fail.</param>
/// <param name="Fallback">The member that carries the traffic while no probe succeeds; <c>null</c> for the first one.</param>
/// <param name="PauseSeconds">The time from the end of one round of probes to the next.</param>
internal sealed record XrayFailover(
    IReadOnlyList<ClientServer> Probed,
    IReadOnlyList<ClientServer> Standby,
    ClientServer? Fallback,
    int PauseSeconds
)
{
    // A probe times out after 5 s, and the pause begins when the slowest has ended: 5 + 3 + 5 s at worst.
    // That leaves 2 s of the 15 s for the next request and its response.
    private const int FastPause = 3;

    // What fits into 50 MB a day and 30 s for a failover. A probe costs about 2.6 kB on an open connection, and 6 kB with a handshake.
    private static readonly (int Probes, int Pause) Multiplexed = (3, 18);
    private static readonly (int Probes, int Pause) WithHandshakes = (2, 23);

    /// <summary>Divides a group of several members, which <see cref="GroupMembers"/> has chosen. A pure function.</summary>
    public static XrayFailover Of(IReadOnlyList<ClientServer> members, FailoverMode mode)
    {
        ClientServer[] ordinary = [.. members.Where(member => !member.IsReserve)];
        ClientServer[] reserves = [.. members.Where(member => member.IsReserve)];
        if (mode == FailoverMode.Fast)
        {
            return new XrayFailover(ordinary, reserves, reserves.FirstOrDefault(), FastPause);
        }

        ClientServer[] first = [.. ordinary.Where((member, index) => index == 0 || !member.IsByName)];
        (int probes, int pause) = first.Take(Multiplexed.Probes).All(IsMultiplexed) ? Multiplexed : WithHandshakes;
        ClientServer[] probed = [.. first.Take(probes)];
        ClientServer[] rest = [.. members.Except(probed)];
        if (reserves.Length == 0 && (rest.Length <= 1 || !probed.All(member => member.MinClientVersion >= XrayStandby.MinVersion)))
        {
            return new XrayFailover(probed, [], rest.MinBy(member => (!member.IsByName, member.ServerName == probed[0].ServerName)), pause);
        }

        // The standby takes one probe of each round.
        probed = [.. first.Take(probes - 1)];
        rest = [.. members.Except(probed)];
        return new XrayFailover(probed, rest, rest.FirstOrDefault(member => !member.IsByName) ?? rest[0], pause);
    }

    /// <summary>Whether Xray sends all requests, and so its probes, through connections that stay open.</summary>
    public static bool IsMultiplexed(ClientServer server) =>
        server is { Network: "xhttp" or "grpc" or "hysteria", Security: not "none", Alpn: not ["http/1.1"] };

    /// <summary>Makes XHTTP keep one connection while it is idle. By default it opens three, and a probe tests only one of them.</summary>
    public static ClientServer WithOneIdleConnection(ClientServer server)
    {
        if (server.Network != "xhttp")
        {
            return server;
        }

        // The operator's own settings win. The limits on reuse are Xray's defaults, which apply only if nothing is set.
        JsonNode extra = JsonNode.Parse(server.Extra.Length > 0 ? server.Extra : "{}", new() { PropertyNameCaseInsensitive = true })!;
        extra["xmux"] ??= new JsonObject
        {
            ["maxConcurrency"] = "16-32",
            ["hMaxRequestTimes"] = "600-900",
            ["hMaxReusableSecs"] = "1800-3000",
        };
        return server with { Extra = extra.ToJsonString() };
    }

    /// <summary>A balancer that picks the quickest of the outbounds with a prefix whose last probe has succeeded.</summary>
    public static JsonObject Balancer(string tag, string prefix, string? fallback, string strategy = "leastPing")
    {
        var balancer = new JsonObject
        {
            ["tag"] = tag,
            ["selector"] = new JsonArray(prefix),
            ["strategy"] = new JsonObject { ["type"] = strategy },
        };
        if (fallback is not null)
        {
            balancer["fallbackTag"] = fallback;
        }

        return balancer;
    }
}
