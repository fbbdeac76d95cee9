using NexaLoak.Orchestrator.Fleet.Membership.Leadership;
using NexaLoak.Orchestrator.Fleet.Membership.Locations;
using NexaLoak.Orchestrator.Protos;
using static NexaLoak.Orchestrator.Fleet.CommandDefinition;
using Kind = NexaLoak.Orchestrator.Protos.Command.KindOneofCase;

namespace NexaLoak.Orchestrator.Fleet.Membership;

/// <summary>This feature's rows of the <see cref="CommandTable"/>.</summary>
internal static class MembershipCommandTable
{
    /// <summary>One row for each kind of command.</summary>
    public static CommandDefinition[] Rows =>
        [
            FromAnyServer(
                Kind.DescribeNode,
                (fleet, command, origin) => MembershipCommands.Describe(fleet, command.DescribeNode, origin),
                new ExitReport(
                    RelayReport.ReportOneofCase.Description,
                    command => new RelayReport { Description = command.DescribeNode },
                    report => new Command { DescribeNode = report.Description }
                )
                {
                    NeedsActivation = false,
                    // An exit node is known by its key, and must not take another's. A revocation that it supplied would be published
                    // when it is removed, and could invalidate all others.
                    MayApply = (node, command) =>
                        command.DescribeNode is { Certificate: "", Revocation: "" } && command.DescribeNode.Key == node.Profile.Key,
                }
            ),
            FromVoter(Kind.OfferJoin, (fleet, command, origin) => JoinCommands.Offer(fleet, command.OfferJoin, origin)),
            FromVoter(Kind.OfferEntryJoin, (fleet, command, origin) =>
                JoinCommands.Offer(fleet, command.OfferEntryJoin, origin, isForEntry: true)
            ),
            FromVoter(Kind.SetEntry, (fleet, command, _) => EntryCommands.Set(fleet, command.SetEntry)),
            FromVoter(Kind.EditServer, (fleet, command, _) => LocationCommands.Edit(fleet, command.EditServer)),
            FromVoter(Kind.JoinFleet, (fleet, command, origin) => JoinCommands.Join(fleet, command.JoinFleet, origin)),
            FromVoter(Kind.ContestOffer, (fleet, command, origin) => JoinCommands.Contest(fleet, command.ContestOffer, origin)),
            FromVoter(Kind.RelayReport, (fleet, command, origin) => MembershipCommands.Relay(fleet, command.RelayReport, origin)),
            FromVoter(Kind.DrainNode, (fleet, command, origin) => LeaveCommands.Drain(fleet, command.DrainNode, origin)),
            FromVoter(Kind.UndrainNode, (fleet, command, origin) => LeaveCommands.Undrain(fleet, command.UndrainNode, origin)),
            FromVoter(Kind.RemoveNode, (fleet, command, origin) => LeaveCommands.Remove(fleet, command.RemoveNode, origin)),
            FromLeader(Kind.ForgetNode, (fleet, command, origin) => LeaveCommands.Forget(fleet, command.ForgetNode, origin)),
            FromLeader(Kind.SetVoters, (fleet, command, origin) => MembershipCommands.SetVoters(fleet, command.SetVoters, origin)),
            FromLeader(Kind.SetMembers, (fleet, command, origin) => Standbys.SetMembers(fleet, command.SetMembers, origin)),
            FromVoter(Kind.AdmitNodes, (fleet, command, _) => MembershipCommands.Admit(fleet, command.AdmitNodes)),
            FromLeader(Kind.SummonNode, (fleet, command, origin) => MembershipCommands.Summon(fleet, command.SummonNode, origin)),
            FromVoter(Kind.ConfirmNodes, (fleet, command, _) => MembershipCommands.Confirm(fleet, command.ConfirmNodes)),
            FromVoter(Kind.ReportProviderAccess, (fleet, command, origin) =>
                ProviderAccess.Report(fleet, command.ReportProviderAccess, origin)
            ),
        ];
}
