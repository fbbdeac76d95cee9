using NexaLoak.Orchestrator.Protos;
using static NexaLoak.Orchestrator.Fleet.CommandDefinition;
using Kind = NexaLoak.Orchestrator.Protos.Command.KindOneofCase;

namespace NexaLoak.Orchestrator.Fleet.Traffic;

/// <summary>This feature's rows of the <see cref="CommandTable"/>.</summary>
internal static class TrafficCommandTable
{
    /// <summary>One row for each kind of command.</summary>
    public static CommandDefinition[] Rows =>
        [
            FromAnyServer(
                Kind.ReportTraffic,
                (fleet, command, origin) => TrafficCommands.Report(fleet, command.ReportTraffic, origin),
                new ExitReport(
                    RelayReport.ReportOneofCase.Traffic,
                    command => new RelayReport { Traffic = command.ReportTraffic },
                    report => new Command { ReportTraffic = report.Traffic }
                )
            ),
        ];
}
