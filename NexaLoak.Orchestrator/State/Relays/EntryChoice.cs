using NexaLoak.Orchestrator.Fleet.Bans;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Relays;

/// <summary>Decides who needs relays, and through which servers: pure functions.</summary>
internal static class EntryChoice
{
    /// <summary>Whether users reach a server only through others.</summary>
    public static bool IsNeededFor(FleetData fleet, FleetNode exit) => fleet.Server(exit) is { IsLeaving: false, RunsEngine: true }
        && (!fleet.Server(exit).HasPublicAddress
            || (fleet.Bans.Of(exit) is { State: BanState.Standing } ban && Remedy.For(ban.Cause).Replaces));

    /// <summary>The servers that can lead a server's users on, the best first.</summary>
    public static IEnumerable<FleetNode> For(FleetData fleet, FleetNode exit)
    {
        string through = fleet.Relays.Wishes.GetValueOrDefault(exit.Name, RelayWish.None).Through;
        string[] cut = [.. fleet.Bans.Of(exit)?.Networks ?? []];
        return from name in fleet.Relays.Entries
               let node = fleet.Nodes.GetValueOrDefault(name)
               where node is not null && node != exit && fleet.Server(node).CanRelay
                   && !cut.Any(network => IsCut(fleet.Bans.Between(network, "", node)))
               orderby node.Address != through,
                   Diagnosis.ShareProvider(node.Address, exit.Address),
                   Countries.CountryCodes.Of(node.Profile.Country) != Countries.CountryCodes.Of(exit.Profile.Country),
                   fleet.Relays.Relays.Values.Count(relay => relay.Entry == node.Name),
                   fleet.Membership.Votes(node),
                   node.Name
               select node;
    }

    /// <summary>The ways by which users get to a server now. Those through a server that leads nobody on any more are left out, unless there is no other.</summary>
    public static IReadOnlyList<Relay> WaysTo(FleetData fleet, FleetNode exit)
    {
        Relay[] open = [.. fleet.Relays.OpenTo(exit)];
        Relay[] led = [.. open.Where(relay => fleet.Server(fleet.Nodes[relay.Entry]).CanRelay)];
        return led.Length > 0 ? led : open;
    }

    private static bool IsCut(ReachClass reach) => reach is not (ReachClass.Ok or ReachClass.Unknown);
}
