using NexaLoak.Orchestrator.Fleet.Containment;
using NexaLoak.Orchestrator.Fleet.Health;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Fleet.Membership.Versions;
using NexaLoak.Orchestrator.Fleet.Provisioning;

namespace NexaLoak.Orchestrator.Fleet.Membership;

/// <summary>Which exit nodes can take over a vote: pure functions.</summary>
internal static class Spares
{
    /// <summary>How many spares a fleet asks for by default: one for each of two losses before the operator reacts.</summary>
    public const int DefaultCount = 2;

    /// <summary>Whether the fleet could promote a server once it is healthy. A vote would publish a private server's address.</summary>
    public static bool IsEligible(FleetData fleet, FleetNode node) =>
        fleet.Membership.Admissions.ContainsKey(node.Name)
        && !ServerVersion.IsTooOldFor(node, fleet.AgreedKinds)
        && !Disclosure.IsPrivate(fleet, node);

    /// <summary>The admitted exit nodes that are not lost, and stay in the fleet.</summary>
    public static IEnumerable<FleetNode> Of(FleetData fleet) =>
        fleet.Nodes.Values.Where(node => fleet.Server(node) is { Role: ServerRole.Exit, CanVote: true } && IsEligible(fleet, node));

    /// <summary>The exit nodes that <c>nexaloak servers admit</c> would turn into spares, the best first.</summary>
    public static IEnumerable<FleetNode> Candidates(FleetData fleet)
    {
        FleetNode[] voters = [.. fleet.Nodes.Values.Where(fleet.Membership.Votes)];
        return from node in fleet.Nodes.Values
            where fleet.Server(node) is { Role: ServerRole.Exit, CanVote: true } && !fleet.Membership.Admissions.ContainsKey(node.Name)
            where !Disclosure.IsPrivate(fleet, node) || PublicServerChoice.CanBecomePublic(fleet, node)
            where !ServerVersion.IsTooOldFor(node, fleet.AgreedKinds)
            where !fleet.Machines.IsTested(node.Name) && !fleet.Membership.Unconfirmed.Contains(node.Name)
            orderby Disclosure.IsPrivate(fleet, node), fleet.Bans.IsStanding(node), voters.Count(voter =>
                node.Profile.IsNeighbourOf(voter.Profile)
            )
            select node;
    }

    /// <summary>Whether a member may be removed automatically: a working voter stays until a spare is free to take its vote.</summary>
    public static bool CanDoWithout(FleetData fleet, FleetNode member) =>
        !fleet.Membership.Votes(member)
        || !fleet.Server(member).IsConnected
        || Of(fleet).Count() > fleet.Nodes.Values.Count(node => fleet.Membership.Votes(node) && IsGoing(fleet.Server(node)))
        || NoSpareIsComing(fleet, member);

    // The successor has a vote of its own, as in a fleet of one or two, or has left. Waiting for a spare would then never end.
    private static bool NoSpareIsComing(FleetData fleet, FleetNode member) =>
        fleet.Machines.Shortage is null
        && !fleet.Machines.Machines.Values.Any(machine => machine.IsComing)
        && !Candidates(fleet).Any()
        && !fleet.Nodes.Values.Any(node => fleet.Membership.Votes(node) && IsGoing(fleet.Server(node)))
        && fleet.Nodes.Values.Any(node => node != member && fleet.Membership.Votes(node) && fleet.Server(node).Serves)
        && !fleet.Machines.Machines.Values.Any(machine =>
            MachineMembers.ReplacedBy(fleet, machine) == member
            && MachineMembers.MemberOf(fleet, machine) is { } successor
            && !fleet.Membership.Votes(successor)
        );

    private static bool IsGoing(ServerView voter) => voter.IsLeaving || voter.IsDisconnected;
}
