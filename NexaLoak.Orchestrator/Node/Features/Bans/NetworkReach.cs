using NexaLoak.Orchestrator.Fleet.Bans;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Features.Bans;

/// <summary>How a network reaches a server, by all observers in it.</summary>
/// <param name="Network">The network.</param>
/// <param name="Country">Its country; empty when that is not known.</param>
/// <param name="IsCut">Whether the network is cut off from the server.</param>
/// <param name="Worst">What is in the way; <c>null</c> for nothing.</param>
internal sealed record NetworkReach(string Network, string Country, bool IsCut, Reach? Worst)
{
    /// <summary>The networks from which anybody has tried a server, and those whose users are well served by it.</summary>
    public static IReadOnlyList<NetworkReach> Of(FleetBans bans, IEnumerable<Observer> observers, FleetNode node)
    {
        NetworkReach[] tried = [.. Tried(observers, node)];
        IEnumerable<NetworkUse> served = bans.Uses.GetValueOrDefault(node.Name)?.Networks.Values.Where(use => use.Good > use.Stalled) ?? [];
        return [.. tried, .. served.Where(use => tried.All(network => network.Network != use.Network)).Select(use => new NetworkReach(use.Network, use.Country, false, null))];
    }

    private static IEnumerable<NetworkReach> Tried(IEnumerable<Observer> observers, FleetNode node) =>
        from observer in observers
        let reach = observer.Servers.GetValueOrDefault(node.Name)
        where reach is { IsKnown: true } && reach.Address == node.Address
        group (observer, reach) by observer.Network into network
        select Sum(network.Key, [.. network]);

    // Sources try different things: that a connection opens for one does not contradict another whose transfer freezes. Among those of one kind the majority counts.
    private static NetworkReach Sum(string network, (Observer Observer, Reach Reach)[] seen)
    {
        Reach? worst = seen.GroupBy(one => one.Observer.Source)
            .Where(kind => kind.Count(one => one.Reach.IsCut) * 2 > kind.Count())
            .SelectMany(kind => kind)
            .FirstOrDefault(one => one.Reach.IsCut)
            .Reach;
        return new NetworkReach(network, seen[0].Observer.Country, worst is not null, worst);
    }
}
