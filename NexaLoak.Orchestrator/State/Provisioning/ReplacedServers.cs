using System.Collections.Immutable;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Provisioning;

/// <summary>
/// Finds the lost members whose work another server has taken over: pure functions. They stay members because they may recover, but a
/// guard that counted them beside their successors would become stricter with every replacement, until it allowed nothing.
/// </summary>
internal static class ReplacedServers
{
    /// <summary>The members without the replaced ones: the fleet that safety guards measure against.</summary>
    public static IEnumerable<FleetNode> Remaining(FleetData fleet)
    {
        ImmutableHashSet<string> replaced = Of(fleet);
        return fleet.Nodes.Values.Where(node => !replaced.Contains(node.Name));
    }

    /// <summary>
    /// The names of the lost members that have a provisioned successor, or after whose loss another server has joined. Each such server
    /// replaces one member, so losses alone never make the fleet count as smaller.
    /// </summary>
    public static ImmutableHashSet<string> Of(FleetData fleet)
    {
        FleetNode[] lost = [.. fleet.Nodes.Values.Where(node => fleet.Server(node).CountsAsCapacity && LostSince(fleet, node) is not null)];
        if (lost.Length == 0)
        {
            return [];
        }

        FleetNode[] succeeded = [.. lost.Where(node => HasSuccessor(fleet, node))];
        ImmutableHashSet<string>.Builder replaced = succeeded.Select(node => node.Name).ToImmutableHashSet().ToBuilder();
        var waiting = new Queue<FleetNode>(lost.Except(succeeded).OrderBy(node => LostSince(fleet, node)));
        foreach (FleetNode newcomer in fleet.Nodes.Values.Where(node => IsAddition(fleet, node)).OrderBy(node => node.RegisteredUnixMs))
        {
            // Raft IDs grow whatever the clocks say.
            if (
                waiting.TryPeek(out FleetNode? first)
                && first.RaftId < newcomer.RaftId
                && LostSince(fleet, first) < newcomer.RegisteredUnixMs
            )
            {
                replaced.Add(waiting.Dequeue().Name);
            }
        }

        return replaced.ToImmutable();
    }

    /// <summary>Whether a server that was provisioned for a member's current outage has served.</summary>
    public static bool HasSuccessor(FleetData fleet, FleetNode node) =>
        LostSince(fleet, node) is { } since
        && fleet.Machines.Machines.Values.Any(machine =>
            machine.Replaces == node.Name
            && machine.OrderedUnixMs >= since
            && machine.ServedUnixMs != 0
            && MachineMembers.ReplacedBy(fleet, machine) == node
        );

    // A banned server that is then switched off is still in the same outage.
    private static long? LostSince(FleetData fleet, FleetNode node) =>
        new[]
        {
            fleet.Server(node).CrashedSince,
            fleet.Services.GetValueOrDefault(node.Name) is { IsDown: true } service ? service.SinceUnixMs : null,
            fleet.Bans.Of(node) is { State: BanState.Standing } ban ? ban.SinceUnixMs : null,
        }.Min();

    // A server that joined to take users, and was not provisioned as the successor of a particular member.
    private static bool IsAddition(FleetData fleet, FleetNode node) =>
        node.RaftAddress.Length > 0
        && fleet.Server(node) is { IsNew: false, CountsAsCapacity: true, HasPublicAddress: true }
        && fleet.Machines.Of(node.Name) is null or { Replaces.Length: 0, ServedUnixMs: not 0 };
}
