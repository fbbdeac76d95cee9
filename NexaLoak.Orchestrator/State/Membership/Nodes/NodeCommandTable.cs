using NexaLoak.Orchestrator.Fleet.Membership.Addresses;
using NexaLoak.Orchestrator.Protos;
using static NexaLoak.Orchestrator.Fleet.CommandDefinition;
using Kind = NexaLoak.Orchestrator.Protos.Command.KindOneofCase;

namespace NexaLoak.Orchestrator.Fleet.Membership.Nodes;

/// <summary>This feature's rows of the <see cref="CommandTable"/>.</summary>
internal static class NodeCommandTable
{
    /// <summary>One row for each kind of command.</summary>
    public static CommandDefinition[] Rows =>
        [
            FromVoter(Kind.RegisterNode, (fleet, command, origin) => NodeCommands.Register(fleet, command.RegisterNode, origin)),
            FromVoter(Kind.ReportHealth, (fleet, command, origin) => NodeCommands.ReportHealth(fleet, command.ReportHealth, origin)),
            FromLeader(Kind.JudgeNode, (fleet, command, origin) => NodeCommands.Judge(fleet, command.JudgeNode, origin)),
            FromAnyServer(
                Kind.AnnounceIpv6,
                (fleet, command, origin) => Ipv6Commands.Announce(fleet, command.AnnounceIpv6.Address, origin),
                new ExitReport(
                    RelayReport.ReportOneofCase.Ipv6,
                    command => new RelayReport { Ipv6 = command.AnnounceIpv6.Address },
                    report => new Command { AnnounceIpv6 = new AnnounceIpv6 { Address = report.Ipv6 } }
                )
            ),
            FromAnyServer(
                Kind.ClaimAddress,
                (fleet, command, origin) => AddressCommands.Claim(fleet, command.ClaimAddress.Address, origin),
                new ExitReport(
                    RelayReport.ReportOneofCase.Claim,
                    command => new RelayReport { Claim = command.ClaimAddress },
                    report => new Command { ClaimAddress = report.Claim }
                )
            ),
            FromVoter(Kind.RequestAddresses, (fleet, command, origin) =>
                AddressCommands.Request(fleet, command.RequestAddresses.Servers, origin)
            ),
            FromLeader(Kind.MoveServers, (fleet, command, origin) => AddressCommands.Move(fleet, command.MoveServers.Servers, origin)),
        ];
}
