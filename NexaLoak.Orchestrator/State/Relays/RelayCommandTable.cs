using NexaLoak.Orchestrator.Protos;
using static NexaLoak.Orchestrator.Fleet.CommandDefinition;
using Kind = NexaLoak.Orchestrator.Protos.Command.KindOneofCase;

namespace NexaLoak.Orchestrator.Fleet.Relays;

/// <summary>This feature's rows of the <see cref="CommandTable"/>.</summary>
internal static class RelayCommandTable
{
    /// <summary>One row for each kind of command.</summary>
    public static CommandDefinition[] Rows =>
        [
            FromVoter(Kind.OfferRelaying, (fleet, command, _) => RelayCommands.Offer(fleet, command.OfferRelaying)),
            FromAnyServer(
                Kind.SeekRelays,
                (fleet, command, origin) => RelayCommands.Seek(fleet, command.SeekRelays, origin),
                new ExitReport(
                    RelayReport.ReportOneofCase.Relays,
                    command => new RelayReport { Relays = command.SeekRelays },
                    report => new Command { SeekRelays = report.Relays }
                )
            ),
            FromLeader(Kind.OpenRelay, (fleet, command, origin) => RelayCommands.Open(fleet, command.OpenRelay, origin)),
            FromAnyServer(
                Kind.ReportRelay,
                (fleet, command, origin) => RelayCommands.Report(fleet, command.ReportRelay, origin),
                new ExitReport(
                    RelayReport.ReportOneofCase.Relay,
                    command => new RelayReport { Relay = command.ReportRelay },
                    report => new Command { ReportRelay = report.Relay }
                )
            ),
            FromLeader(Kind.CloseRelay, (fleet, command, _) => RelayCommands.Close(fleet, command.CloseRelay)),
            FromVoter(Kind.ReachDirectly, (fleet, command, origin) => RelayCommands.Reveal(fleet, command.ReachDirectly, origin)),
        ];
}
