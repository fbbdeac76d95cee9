using NexaLoak.Orchestrator.Fleet.Membership.Versions;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Membership;

/// <summary>Two voters stop when either fails, so a fleet with two members has one voter and a standby.</summary>
internal static class Standbys
{
    /// <summary>Whether the fleet follows this rule. It keeps two voters until its upgrade is finished.</summary>
    public static bool AreActive(FleetData fleet) => CommandKinds.IsAgreed(fleet, Command.KindOneofCase.SetMembers);

    /// <summary>The leader records Raft's members.</summary>
    public static Transition SetMembers(FleetData fleet, SetMembers members, CommandOrigin origin)
    {
        if (members.Standby != 0 && (members.RaftIds.Distinct().Count() != 2 || !members.RaftIds.Contains(members.Standby)))
        {
            return Transition.Refused(fleet, "The standby must be one of exactly two members.");
        }

        Transition listed = MembershipCommands.SetVoters(fleet, new SetVoters { RaftIds = { members.RaftIds } }, origin, members.Standby);

        // A takeover or a recovery drops members that nobody has removed, and may have lost their last changes.
        bool isForced =
            listed.Reply.Accepted
            && members.RaftIds.Count == 1
            && fleet
                .Membership.Voters.Except(members.RaftIds)
                .Any(id => fleet.NodeByRaftId(id) is { } node && !fleet.Server(node).IsLeaving);
        return isForced ? Transition.Accepted(Restoration.SkipLostNumbers(listed.Fleet, origin.TimeUnixMs)) : listed;
    }
}
