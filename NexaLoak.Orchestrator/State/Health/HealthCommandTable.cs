using NexaLoak.Orchestrator.Protos;
using static NexaLoak.Orchestrator.Fleet.CommandDefinition;
using Kind = NexaLoak.Orchestrator.Protos.Command.KindOneofCase;

namespace NexaLoak.Orchestrator.Fleet.Health;

/// <summary>This feature's rows of the <see cref="CommandTable"/>.</summary>
internal static class HealthCommandTable
{
    /// <summary>One row for each kind of command.</summary>
    public static CommandDefinition[] Rows =>
        [
            FromAnyServer(
                Kind.ReportServices,
                (fleet, command, origin) => ServiceCommands.Report(fleet, command.ReportServices, origin),
                new ExitReport(
                    RelayReport.ReportOneofCase.Services,
                    command => new RelayReport { Services = command.ReportServices },
                    report => new Command { ReportServices = report.Services }
                )
                {
                    NeedsActivation = false,
                }
            ),
            FromLeader(Kind.JudgeService, (fleet, command, origin) => ServiceCommands.Judge(fleet, command.JudgeService, origin)),
            FromLeader(Kind.ReportStranger, (fleet, command, origin) => Strangers.Report(fleet, command.ReportStranger, origin)),
            FromVoter(Kind.SteerService, (fleet, command, _) => ServiceCommands.Steer(fleet, command.SteerService)),
            FromAnyServer(
                Kind.ReportChecks,
                (fleet, command, origin) => CheckCommands.Report(fleet, command.ReportChecks, origin),
                new ExitReport(
                    RelayReport.ReportOneofCase.Checks,
                    command => new RelayReport { Checks = command.ReportChecks },
                    report => new Command { ReportChecks = report.Checks }
                )
            ),
            FromAnyServer(
                Kind.ReportIpv6,
                (fleet, command, origin) => Ipv6Probes.Report(fleet, command.ReportIpv6, origin),
                new ExitReport(
                    RelayReport.ReportOneofCase.Ipv6Probes,
                    command => new RelayReport { Ipv6Probes = command.ReportIpv6 },
                    report => new Command { ReportIpv6 = report.Ipv6Probes }
                )
            ),
            FromLeader(Kind.JudgeChecks, (fleet, command, _) => CheckCommands.Judge(fleet, command.JudgeChecks)),
            FromAnyServer(
                Kind.ReportApplied,
                (fleet, command, origin) => CheckCommands.Report(fleet, command.ReportApplied, origin),
                new ExitReport(
                    RelayReport.ReportOneofCase.Applied,
                    command => new RelayReport { Applied = command.ReportApplied },
                    report => new Command { ReportApplied = report.Applied }
                )
            ),
            FromAnyServer(
                Kind.ReportOverload,
                (fleet, command, origin) => CheckCommands.Report(fleet, command.ReportOverload, origin),
                new ExitReport(
                    RelayReport.ReportOneofCase.Overload,
                    command => new RelayReport { Overload = command.ReportOverload },
                    report => new Command { ReportOverload = report.Overload }
                )
            ),
        ];
}
