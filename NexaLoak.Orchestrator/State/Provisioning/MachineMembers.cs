using NexaLoak.Orchestrator.Fleet.Containment;
using NexaLoak.Orchestrator.Fleet.Health;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Provisioning;

/// <summary>Relates provisioned servers to members. Names are reused, so an equal name alone proves nothing.</summary>
internal static class MachineMembers
{
    /// <summary>The member that runs on a server; <c>null</c> for none. Its join token was bound to both name and address.</summary>
    public static FleetNode? MemberOf(FleetData fleet, Machine machine) =>
        machine.IsStanding && fleet.Nodes.GetValueOrDefault(machine.Name) is { } node && node.Address == machine.Address ? node : null;

    /// <summary>Whether the fleet provisioned the server of a member.</summary>
    public static bool IsProvisioned(FleetData fleet, FleetNode node) => fleet.Machines.Of(node.Name)?.Address == node.Address;

    /// <summary>Whether another server has joined under the name of this one.</summary>
    public static bool IsNameTaken(FleetData fleet, Machine machine) =>
        fleet.Nodes.ContainsKey(machine.Name) && MemberOf(fleet, machine) is null;

    /// <summary>The member that a server was ordered to replace; <c>null</c> for none, and once it has left.</summary>
    public static FleetNode? ReplacedBy(FleetData fleet, Machine machine)
    {
        if (machine.ReplacesId != 0)
        {
            return fleet.NodeByRaftId(machine.ReplacesId);
        }

        // An order that only has a name means a member older than itself. Raft IDs grow whatever the clocks say.
        return fleet.Nodes.GetValueOrDefault(machine.Replaces) is { } node && node.RegisteredUnixMs <= machine.OrderedUnixMs
            && node.RaftId < (MemberOf(fleet, machine)?.RaftId ?? ulong.MaxValue) ? node : null;
    }

    /// <summary>The members that are due to leave because their successor has taken over.</summary>
    /// <param name="fleet">The state.</param>
    /// <param name="mostPublished">How many servers DNS lists at most.</param>
    public static IEnumerable<(FleetNode Member, Machine Successor)> Superseded(FleetData fleet, int mostPublished = int.MaxValue) =>
        from machine in fleet.Machines.Machines.Values
        where machine.Removes && machine.ServedUnixMs != 0
        let replaced = ReplacedBy(fleet, machine)
        where replaced is not null && !fleet.Server(replaced).IsLeaving && HasTakenOver(fleet, machine, mostPublished)
            && (machine.IsRequested || IsLostSince(fleet, replaced, machine.OrderedUnixMs))
        select (replaced, machine);

    // A server that has recovered is in use again. A later outage has to get a successor of its own.
    private static bool IsLostSince(FleetData fleet, FleetNode node, long unixMs) =>
        fleet.Server(node).CrashedSince <= unixMs
        || (FailedServers.Since(fleet, node) is > 0 and var since && since <= unixMs)
        || (fleet.Bans.Of(node) is { State: BanState.Standing } ban && ban.SinceUnixMs <= unixMs);

    // While DNS is full, a successor stays in reserve. It may itself be gone by the time the replaced server can be deleted.
    private static bool HasTakenOver(FleetData fleet, Machine successor, int mostPublished) => MemberOf(fleet, successor) is { } member
        ? fleet.Server(member).Serves
            && (fleet.Published.ContainsKey(member.Address) || fleet.Published.Count >= mostPublished
                || Disclosure.IsPrivate(fleet, member))
        : !successor.IsRequested;
}
