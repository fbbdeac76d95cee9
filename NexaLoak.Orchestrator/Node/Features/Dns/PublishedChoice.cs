using System.Collections.Immutable;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Countries;
using NexaLoak.Orchestrator.Fleet.Health;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Features.Dns;

/// <summary>Chooses which servers a name shows when it can't show all: a pure function.</summary>
internal static class PublishedChoice
{
    /// <summary>The servers to add, in the order in which to add them.</summary>
    /// <param name="fleet">The state.</param>
    /// <param name="shown">The addresses that the name shows already.</param>
    /// <param name="most">How many servers it may show. Those that no longer serve don't count: they are on their way out.</param>
    /// <param name="strategy">Who comes first among equals; unspecified for who has been well for the longest.</param>
    /// <param name="nowUnixMs">The time.</param>
    public static IReadOnlyList<FleetNode> Additions(FleetData fleet, ImmutableHashSet<string> shown, int most, Strategy strategy = Strategy.Unspecified, long nowUnixMs = 0)
    {
        // Entry servers are outside the limit: when only they can be reached, the subscription URL must lead to one.
        List<FleetNode> added =
            [.. fleet.Nodes.Values.Where(node =>
                fleet.Server(node) is { Role: ServerRole.Entry, AcceptsUsers: true } && !shown.Contains(node.Address))];
        IEnumerable<FleetNode> known = fleet.Nodes.Values.Where(node => fleet.Server(node).TakesDirectUsers);
        List<FleetNode> serving = [.. strategy == Strategy.Unspecified ? [.. known.OrderBy(node => node.HealthSinceUnixMs)] : Chooser.Rank(fleet, known, strategy, draw: 0, nowUnixMs)];
        List<FleetNode> chosen = serving.FindAll(node => shown.Contains(node.Address));
        List<FleetNode> waiting = [.. serving.Except(chosen)];
        int room = Math.Max(0, most - chosen.Count);
        if (waiting.Count <= room)
        {
            return [.. added, .. waiting];
        }

        for (; room > 0; room--)
        {
            // Who has the fewest neighbours in the same hands and place.
            FleetNode next = waiting.MinBy(node => chosen.Count(other => node.Profile.IsNeighbourOf(other.Profile)))!;
            waiting.Remove(next);
            chosen.Add(next);
            added.Add(next);
        }

        return added;
    }
}
