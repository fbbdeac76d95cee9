using NexaLoak.Orchestrator.Protos;
using static NexaLoak.Orchestrator.Fleet.CommandDefinition;
using Kind = NexaLoak.Orchestrator.Protos.Command.KindOneofCase;

namespace NexaLoak.Orchestrator.Fleet.Monitoring.Vitals;

/// <summary>This feature's rows of the <see cref="CommandTable"/>.</summary>
internal static class VitalsCommandTable
{
    /// <summary>One row for each kind of command.</summary>
    public static CommandDefinition[] Rows =>
        [
            FromAnyServer(
                Kind.ReportVitals,
                (fleet, command, origin) => VitalsCommands.Report(fleet, command.ReportVitals, origin),
                new ExitReport(
                    RelayReport.ReportOneofCase.Vitals,
                    command => new RelayReport { Vitals = command.ReportVitals },
                    report => new Command { ReportVitals = report.Vitals }
                )
            ),
            FromVoter(Kind.NoteSpeed, (fleet, command, origin) => VitalsCommands.Note(fleet, command.NoteSpeed, origin)),
        ];
}
