using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Monitoring.Vitals;
using NexaLoak.Orchestrator.Fleet.Traffic;

namespace NexaLoak.Orchestrator.Compatibility.Marzban;

/// <summary>The fleet's statistics and servers in Marzban's format.</summary>
internal static class MarzbanSystem
{
    // Bots choose their requests by this version.
    private const string ApiVersion = "0.8.4";

    public static JsonNode Statistics(RequestContext context)
    {
        (FleetData fleet, long now) = (context.Fleet, context.NowUnixMs);
        ServerVitals? vitals = fleet.Vitals.GetValueOrDefault(context.Get<NodeDescription>().Name);
        long memory = GC.GetGCMemoryInfo().TotalAvailableMemoryBytes;
        long hour = now / TimeSpan.MillisecondsPerHour;
        var json = new JsonObject
        {
            ["version"] = ApiVersion,
            ["mem_total"] = memory,
            ["mem_used"] = memory * (vitals?.Memory ?? 0) / 1_000,
            ["cpu_cores"] = Environment.ProcessorCount,
            ["cpu_usage"] = (vitals?.Processor ?? 0) / 10.0,
            ["total_user"] = fleet.Users.Users.Count,
            ["online_users"] = Figures.Of(fleet.Traffic, now).Online,
        };
        AddTraffic("incoming_bandwidth", server => server.Up);
        AddTraffic("outgoing_bandwidth", server => server.Down);
        var counts = fleet.Users.Users.Values.CountBy(user => MarzbanValues.Status(user, now)).ToDictionary();
        Array.ForEach(MarzbanValues.Statuses, status => json[$"users_{status}"] = counts.GetValueOrDefault(status));
        return json;

        void AddTraffic(string field, Func<ServerTraffic, History> direction)
        {
            long Since(long first) => fleet.Traffic.Servers.Values.Sum(server => (long)direction(server.AsOf(now)).Since(first));
            json[field] = Since(hour - ServerTraffic.Hours + 1);
            json[$"{field}_speed"] = (Since(hour - 1) - Since(hour)) / TimeSpan.SecondsPerHour;
        }
    }

    public static JsonArray Nodes(FleetData fleet) =>
        new([
            .. fleet.Nodes.Values.Select(node => new JsonObject
            {
                ["id"] = node.RaftId,
                ["name"] = node.Name,
                ["address"] = node.Address,
                ["port"] = node.ServicePort,
                ["api_port"] = 0,
                ["usage_coefficient"] = 1,
                ["xray_version"] = fleet.Engine.On(node.Name).Split(' ')[^1].NullIfEmpty(),
                ["status"] = fleet.Server(node).AcceptsUsers ? "connected" : "error",
                ["message"] = null,
            }),
        ]);
}
