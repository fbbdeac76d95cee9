using System.Collections.Immutable;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Fleet.Provisioning;

namespace NexaLoak.Orchestrator.Fleet.Containment;

/// <summary>
/// Chooses the public servers: pure functions. A server that was public stays so, whatever becomes of its role. Only public servers get a
/// vote, so a spare voter becomes public before any user is given its address.
/// </summary>
internal static class PublicServerChoice
{
    /// <summary>The state with the next <see cref="FleetContainment.PublicServers"/>.</summary>
    public static FleetData Apply(FleetData fleet)
    {
        IEnumerable<string> members =
            from node in fleet.Nodes.Values
            where IsPublic(fleet, node) || node.SummonedUnixMs != 0
            select node.Name;
        IEnumerable<string> successors =
            from machine in fleet.Machines.Machines.Values
            where IsComingSuccessor(fleet, machine) || (machine.IsStanding && fleet.Containment.PublicServers.Contains(machine.Name))
            select machine.Name;
        fleet = With(fleet, FleetContainment.None.PublicServers.Union(members.Concat(successors)));
        while (
            ContainmentReview.PrivateServers(fleet).FirstOrDefault(node => IsSpare(fleet, node) && CanBecomePublic(fleet, node))
                is { } spare
        )
        {
            fleet = With(fleet, fleet.Containment.PublicServers.Add(spare.Name));
        }

        return fleet;
    }

    /// <summary>Whether anyone can learn a server's address while the mode is on.</summary>
    public static bool IsPublic(FleetData fleet, FleetNode node) =>
        fleet.Server(node).HasPublicAddress && !Disclosure.CanBePrivate(fleet, node);

    /// <summary>Whether a server is being provisioned to replace a public one.</summary>
    public static bool IsComingSuccessor(FleetData fleet, Machine machine) =>
        machine.IsComing && MachineMembers.ReplacedBy(fleet, machine) is { } replaced && IsPublic(fleet, replaced);

    /// <summary>Whether no user was given a private server's address, and enough others would remain.</summary>
    public static bool CanBecomePublic(FleetData fleet, FleetNode node) =>
        fleet.Containment.At(node.Address).Grants.IsEmpty
        && ContainmentReview.PrivateServers(fleet).Count() > ContainmentReview.NeededServers(fleet);

    private static bool IsSpare(FleetData fleet, FleetNode node) =>
        fleet.Membership.Admissions.ContainsKey(node.Name) || HasJoinedForLostVoter(fleet, node);

    // Otherwise users could get its address before the operator has admitted it.
    private static bool HasJoinedForLostVoter(FleetData fleet, FleetNode node) =>
        fleet.Nodes.Values.Count(voter => fleet.Membership.Votes(voter) && fleet.Server(voter).CrashedSince < node.RegisteredUnixMs)
        > fleet.Nodes.Values.Count(exit => !fleet.Membership.Votes(exit) && IsPublic(fleet, exit) && fleet.Server(exit).CanVote);

    private static FleetData With(FleetData fleet, ImmutableSortedSet<string> servers) =>
        fleet with
        {
            Containment = fleet.Containment with { PublicServers = servers },
        };
}
