using NexaLoak.Orchestrator.Protos;
using static NexaLoak.Orchestrator.Fleet.CommandDefinition;
using Kind = NexaLoak.Orchestrator.Protos.Command.KindOneofCase;

namespace NexaLoak.Orchestrator.Fleet.Upgrades;

/// <summary>This feature's rows of the <see cref="CommandTable"/>.</summary>
internal static class UpgradeCommandTable
{
    /// <summary>One row for each kind of command.</summary>
    public static CommandDefinition[] Rows =>
        [
            FromVoter(Kind.BeginRollout, (fleet, command, origin) => UpgradeCommands.Begin(fleet, command.BeginRollout, origin)),
            FromVoter(Kind.ReplaceRollout, (fleet, command, origin) => UpgradeCommands.Replace(fleet, command.ReplaceRollout, origin)),
            FromLeader(Kind.StepRollout, (fleet, command, origin) => UpgradeCommands.Step(fleet, command.StepRollout, origin)),
            FromAnyServer(
                Kind.ReportInstall,
                (fleet, command, origin) => UpgradeCommands.Report(fleet, command.ReportInstall, origin),
                new ExitReport(
                    RelayReport.ReportOneofCase.Install,
                    command => new RelayReport { Install = command.ReportInstall },
                    report => new Command { ReportInstall = report.Install }
                )
                {
                    NeedsActivation = false,
                }
            ),
            FromVoter(Kind.EndRollout, (fleet, _, _) => UpgradeCommands.End(fleet)),
        ];
}
