using NexaLoak.Orchestrator.Fleet.Health;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Fleet.Provisioning;
using NexaLoak.Orchestrator.Fleet.Traffic;

namespace NexaLoak.Orchestrator.Fleet.Monitoring.Vitals;

/// <summary>The measurements of a server that may be shown as current. Each is <c>null</c> if it is unknown or outdated.</summary>
internal sealed record ServerFigures(ServerVitals? Vitals, ServerLoad? Load, int? Users, uint? ResponseMs = null)
{
    /// <summary>The figures of each registered server, by name, with the response times that the others have measured.</summary>
    public static Dictionary<string, ServerFigures> Of(FleetData fleet, long nowUnixMs)
    {
        Dictionary<string, uint> answers = ServerVitals.Answers(fleet, nowUnixMs);
        return fleet.Nodes.Values.ToDictionary(node => node.Name, node => Own(fleet, node, nowUnixMs) with { ResponseMs = Response(node) });

        uint? Response(FleetNode node) =>
            fleet.Server(node).Condition is not (NodeCondition.Crashed or NodeCondition.ControlUnreachable or NodeCondition.ServiceDown)
            && answers.TryGetValue(node.Name, out uint response)
                ? response
                : null;
    }

    /// <summary>What a server has reported about itself, except before a crash or a loss of contact.</summary>
    public static ServerFigures Own(FleetData fleet, FleetNode node, long nowUnixMs)
    {
        long lost = fleet.Server(node).CrashedSince ?? fleet.Server(node).DisconnectedSince ?? long.MinValue;
        ServerVitals? vitals = fleet.Vitals.GetValueOrDefault(node.Name);
        ServerLoad? load = fleet.Machines.Loads.GetValueOrDefault(node.Name);
        ServerTraffic? traffic = fleet.Traffic.Servers.GetValueOrDefault(node.Name);
        return new ServerFigures(
            vitals?.SeenUnixMs > lost && vitals.IsFresh(nowUnixMs) ? vitals : null,
            load?.SeenUnixMs > lost && load.IsFresh(nowUnixMs) ? load : null,
            traffic?.SeenUnixMs > lost ? Figures.CountOnline(traffic, nowUnixMs) : null
        );
    }
}
