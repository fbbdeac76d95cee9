using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Countries;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Fleet.Monitoring.Vitals;
using NexaLoak.Orchestrator.Fleet.Traffic;

namespace NexaLoak.Orchestrator.Compatibility.ExitController;

/// <summary>Describes a server with the fields of a VPN Exit Controller: a pure function.</summary>
internal static class ExitNode
{
    private const double PerPercent = 10;
    /// <summary>The server. What the fleet does not know is <c>null</c>.</summary>
    public static JsonObject Of(FleetData fleet, FleetNode node, long nowUnixMs)
    {
        var figures = ServerFigures.Own(fleet, node, nowUnixMs);
        ServerTraffic? traffic = fleet.Traffic.Servers.GetValueOrDefault(node.Name);
        long day = (nowUnixMs / TimeSpan.MillisecondsPerHour) - TimeSpan.HoursPerDay + 1;
        return new JsonObject
        {
            ["id"] = node.Name,
            ["country"] = CountryCodes.Of(node.Profile.Country) is { Length: > 0 } country ? country : null,
            ["status"] = fleet.Services.GetValueOrDefault(node.Name) switch
            {
                _ when fleet.Server(node).HasCrashed => "error",
                { IsStopped: true } => "stopped",
                { IsDown: true } => "error",
                _ => fleet.Server(node).IsNew ? "starting" : "running",
            },
            ["vpn_server"] = node.Address,
            ["tailscale_ip"] = null,
            ["started_at"] = Moment(node.HealthSinceUnixMs),
            ["health_status"] = fleet.Server(node).IsNew ? "unknown" : fleet.Server(node).Serves ? "healthy" : "unhealthy",
            ["metrics"] = new JsonObject
            {
                ["cpu_percent"] = figures.Vitals?.Processor / PerPercent,
                ["memory_percent"] = figures.Vitals?.Memory / PerPercent,
                ["memory_mb"] = null,
                ["network_rx"] = traffic?.AsOf(nowUnixMs).Up.Since(day),
                ["network_tx"] = traffic?.AsOf(nowUnixMs).Down.Since(day),
                ["connected_clients"] = (figures.Users ?? 0) + fleet.Pools.Reserved.At(node.Name, nowUnixMs),
                ["vpn_connected"] = fleet.Server(node).Serves,
                ["last_health_check"] = Moment(fleet.Vitals.GetValueOrDefault(node.Name)?.SeenUnixMs ?? 0),
            },
        };
    }

    /// <summary>How fast it was.</summary>
    public static JsonObject Describe(SpeedTestResponse speed) => new()
    {
        ["node_id"] = speed.Server,
        ["download_mbps"] = speed.DownloadMbps,
        ["upload_mbps"] = speed.UploadMbps ?? 0,
        ["latency_ms"] = speed.LatencyMs,
        ["tested_at"] = speed.TestedAt,
    };

    private static JsonValue? Moment(long unixMs) => unixMs == 0 ? null : JsonValue.Create(DateTimeOffset.FromUnixTimeMilliseconds(unixMs));
}
