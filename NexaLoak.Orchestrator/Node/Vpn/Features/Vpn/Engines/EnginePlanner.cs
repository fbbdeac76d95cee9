using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Health;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Fleet.Vpn;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Features.Vpn.Engines;

/// <summary>Decides which version of the engine the services run by: a pure function of what the fleet knows.</summary>
internal static class EnginePlanner
{
    /// <summary>How long one server goes on with a new version before the others take it.</summary>
    public static readonly TimeSpan Trial = TimeSpan.FromMinutes(10);

    /// <summary>What changes; <c>null</c> for nothing.</summary>
    public static PinEngine? Next(FleetData fleet, long nowUnixMs)
    {
        FleetEngine engine = fleet.Engine;
        if (engine.Name.Length == 0)
        {
            return engine.Offers.Values.GroupBy(name => name).MaxBy(version => version.Count()) is { } most ? new PinEngine { Name = most.Key } : null;
        }

        if (engine.Tried.Length > 0)
        {
            // One that has gone has no say. One whose service is down tells so itself, or its neighbours do.
            return !fleet.Nodes.TryGetValue(engine.Server, out FleetNode? server) || engine.Offers.GetValueOrDefault(engine.Server) != engine.Tried ? new PinEngine { Name = engine.Name }
                : nowUnixMs - engine.SinceUnixMs >= Trial.TotalMilliseconds && Serves(fleet, server) ? new PinEngine { Name = engine.Tried }
                : null;
        }

        return engine.Offers.Where(offer => offer.Value != engine.Name && !engine.Past.Contains(offer.Value) && fleet.Nodes.TryGetValue(offer.Key, out FleetNode? node) && Serves(fleet, node))
            .OrderBy(offer => fleet.Membership.Votes(fleet.Nodes[offer.Key]))
            .Select(offer => new PinEngine { Name = engine.Name, Tried = offer.Value, Server = offer.Key })
            .FirstOrDefault();
    }

    private static bool Serves(FleetData fleet, FleetNode node) => fleet.Server(node).IsConnected
        && fleet.Server(node).OutOfServiceReason is UnassignReason.Unspecified or UnassignReason.Banned or UnassignReason.Drained;
}
