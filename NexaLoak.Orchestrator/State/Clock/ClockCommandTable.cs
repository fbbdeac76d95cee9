using NexaLoak.Orchestrator.Protos;
using static NexaLoak.Orchestrator.Fleet.CommandDefinition;
using Kind = NexaLoak.Orchestrator.Protos.Command.KindOneofCase;

namespace NexaLoak.Orchestrator.Fleet.Clock;

/// <summary>This feature's rows of the <see cref="CommandTable"/>.</summary>
internal static class ClockCommandTable
{
    /// <summary>One row for each kind of command.</summary>
    public static CommandDefinition[] Rows =>
        [
            FromAnyServer(
                Kind.ReportClock,
                (fleet, command, origin) => ClockCommands.Report(fleet, command.ReportClock, origin),
                new ExitReport(
                    RelayReport.ReportOneofCase.Clock,
                    command => new RelayReport { Clock = command.ReportClock },
                    report => new Command { ReportClock = report.Clock }
                )
            ),
            FromLeader(Kind.CorrectTimes, (fleet, _, origin) => Transition.Accepted(ClockCommands.Correct(fleet, origin.TimeUnixMs))),
        ];
}
