using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Health;

/// <summary>Servers that work, but answer late. Removing one from DNS would move its load to the next.</summary>
internal static class Overload
{
    // A wave of reconnections is over long before.
    private const long LimitMs = 5 * TimeSpan.MillisecondsPerMinute;

    /// <inheritdoc cref="ServerView.IsOverloaded"/>
    public static bool IsReported(FleetData fleet, string server) => fleet.FindServer(server) is { IsOverloaded: true };

    /// <summary>Whether the leader has recently lost a server that said so. Its engine may still be serving.</summary>
    public static bool WasReported(FleetData fleet, string server, long nowUnixMs) =>
        fleet.ChecksOf(server).OverloadedSinceUnixMs > 0
        && fleet.Nodes.GetValueOrDefault(server) is { Control: ControlState.Unreachable } node
        && nowUnixMs - node.ControlSinceUnixMs < LimitMs;

    public static IEnumerable<Verdict> Findings(FleetData fleet, long nowUnixMs) =>
        from server in fleet.Checks.Keys
        where IsReported(fleet, server)
        select new Wait(
            Message.Of("lacks_cpu", $"{server:server} lacks CPU"),
            fleet.ChecksOf(server).OverloadedSinceUnixMs,
            Message.Of(
                "serves_slowly",
                $"On {server:server}, new connections may be slow or time out, and user changes may be late. "
                    + $"That alone removes no server from DNS."
            ),
            LimitMs,
            Message.Of("add_capacity", $"Add a server with {Advised.JoinServer():join}. A restart would only add to the load.")
        ).At(nowUnixMs);
}
