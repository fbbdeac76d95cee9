using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Fleet.Relays;
using NexaLoak.Orchestrator.Fleet.Subscriptions.Quality;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Features.Subscriptions;

/// <summary>A server in its place in a subscription.</summary>
/// <param name="Node">The server.</param>
/// <param name="Obstacle">What is in the way from the asker's network.</param>
/// <param name="Relays">The ways through other servers, the best first; none where the direct one does.</param>
internal sealed record OrderedServer(FleetNode Node, ReachClass Obstacle, IReadOnlyList<Relay> Relays)
{
    /// <summary>Whether the direct way is named behind those through others: a ban has ended, and may come back.</summary>
    public bool IsOnTrial { get; init; }

    /// <summary>How well it serves the asker.</summary>
    public ServiceClass Class { get; init; }

    /// <summary>Finds out how a user gets to a server.</summary>
    /// <param name="fleet">The state.</param>
    /// <param name="node">The server.</param>
    /// <param name="network">The asker's network; empty when that is not known.</param>
    /// <param name="country">The network's country; empty when that is not known.</param>
    public static OrderedServer Find(FleetData fleet, FleetNode node, string network, string country)
    {
        ReachClass obstacle = fleet.Bans.Between(network, country, node);

        // An app that tries a frozen server finds it quick, and stays with it. So the way around is the only one that it hears of.
        bool isBanned = fleet.Bans.IsStanding(node);
        bool isDirect = fleet.Server(node).HasPublicAddress && (obstacle == ReachClass.Ok || (obstacle == ReachClass.Unknown && !isBanned));
        return new OrderedServer(node, obstacle, isDirect && isBanned ? [] : [.. EntryChoice.WaysTo(fleet, node).OrderBy(relay => ServerOrder.Rank(fleet.Bans.Between(network, country, fleet.Nodes[relay.Entry])))])
        {
            IsOnTrial = isDirect && !isBanned,
        };
    }
}
