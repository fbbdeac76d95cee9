using NexaLoak.Orchestrator.Protos;
using static NexaLoak.Orchestrator.Fleet.CommandDefinition;
using Kind = NexaLoak.Orchestrator.Protos.Command.KindOneofCase;

namespace NexaLoak.Orchestrator.Fleet.Bans;

/// <summary>This feature's rows of the <see cref="CommandTable"/>.</summary>
internal static class BanCommandTable
{
    /// <summary>One row for each kind of command.</summary>
    public static CommandDefinition[] Rows =>
        [
            FromVoter(Kind.ReportReach, (fleet, command, origin) => BanCommands.Report(fleet, command.ReportReach, origin)),
            FromLeader(Kind.JudgeBan, (fleet, command, origin) => BanCommands.Judge(fleet, command.JudgeBan, origin)),
            FromLeader(Kind.DiagnoseBan, (fleet, command, origin) => BanCommands.Judge(fleet, command.DiagnoseBan, origin)),
            FromVoter(Kind.SettleBan, (fleet, command, origin) => BanCommands.Settle(fleet, command.SettleBan, origin)),
            FromAnyServer(
                Kind.ReportConnections,
                (fleet, command, origin) => BanCommands.Use(fleet, command.ReportConnections, origin),
                new ExitReport(
                    RelayReport.ReportOneofCase.Connections,
                    command => new RelayReport { Connections = command.ReportConnections },
                    report => new Command { ReportConnections = report.Connections }
                )
            ),
            FromLeader(Kind.OpenPage, (fleet, command, _) => ProbeCommands.OpenPage(fleet, command.OpenPage)),
            FromVoter(Kind.AdmitProbe, (fleet, command, _) => ProbeCommands.Admit(fleet, command.AdmitProbe)),
            FromAnyServer(
                Kind.ReportProbe,
                (fleet, command, origin) => ProbeCommands.Report(fleet, command.ReportProbe, origin),
                new ExitReport(
                    RelayReport.ReportOneofCase.Probe,
                    command => new RelayReport { Probe = command.ReportProbe },
                    report => new Command { ReportProbe = report.Probe }
                )
                {
                    MayForward = (fleet, command) => ProbeCommands.IsSigned(fleet, command.ReportProbe),
                }
            ),
            FromLeader(Kind.NameObservers, (fleet, command, _) => BanCommands.Name(fleet, command.NameObservers)),
            FromLeader(Kind.ReportSourceStatus, (fleet, command, origin) => SourceStatus.Report(fleet, command.ReportSourceStatus, origin)),
            FromVoter(Kind.SetSpareAddress, (fleet, command, origin) => SpareAddressCommands.Set(fleet, command.SetSpareAddress, origin)),
            FromVoter(Kind.ReportSpareAddress, (fleet, command, origin) =>
                SpareAddressCommands.Report(fleet, command.ReportSpareAddress, origin)
            ),
        ];
}
