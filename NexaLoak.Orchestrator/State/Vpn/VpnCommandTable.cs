using NexaLoak.Orchestrator.Fleet.Health;
using NexaLoak.Orchestrator.Fleet.Membership.Versions;
using NexaLoak.Orchestrator.Fleet.Vpn.Keys;
using NexaLoak.Orchestrator.Fleet.Vpn.Paths;
using NexaLoak.Orchestrator.Fleet.Vpn.Rollouts;
using NexaLoak.Orchestrator.Protos;
using static NexaLoak.Orchestrator.Fleet.CommandDefinition;
using Kind = NexaLoak.Orchestrator.Protos.Command.KindOneofCase;

namespace NexaLoak.Orchestrator.Fleet.Vpn;

/// <summary>This feature's rows of the <see cref="CommandTable"/>.</summary>
internal static class VpnCommandTable
{
    /// <summary>One row for each kind of command.</summary>
    public static CommandDefinition[] Rows =>
        [
            FromVoter(Kind.SetVpnConfiguration, (fleet, command, origin) =>
                AfterVpnChange(fleet, VpnCommands.Set(fleet, command.SetVpnConfiguration, origin))
            ),
            FromVoter(Kind.ForceVpnConfiguration, (fleet, command, origin) =>
                AfterVpnChange(fleet, VpnCommands.Set(fleet, command.ForceVpnConfiguration, origin, isForced: true))
            ),
            FromVoter(Kind.SetVpnRevision, (fleet, command, origin) =>
                AfterVpnChange(fleet, RevisionInputs.Set(fleet, command.SetVpnRevision, origin))
            ),
            FromVoter(Kind.ReportClosedPorts, (fleet, command, _) => PathCommands.Report(fleet, command.ReportClosedPorts)),
            FromAnyServer(
                Kind.ReportPathUse,
                (fleet, command, origin) => PathCommands.Report(fleet, command.ReportPathUse, origin),
                new ExitReport(
                    RelayReport.ReportOneofCase.PathUse,
                    command => new RelayReport { PathUse = command.ReportPathUse },
                    report => new Command { ReportPathUse = report.PathUse }
                )
            ),
            FromLeader(Kind.UseNames, (fleet, command, origin) => VpnCommands.UseNames(fleet, command.UseNames, origin)),
            FromAnyServer(
                Kind.ReportDocument,
                (fleet, command, origin) => VpnCommands.Report(fleet, command.ReportDocument, origin),
                new ExitReport(
                    RelayReport.ReportOneofCase.Document,
                    command => new RelayReport { Document = command.ReportDocument },
                    report => new Command { ReportDocument = report.Document }
                )
                {
                    NeedsActivation = false,
                }
            ),
            FromAnyServer(
                Kind.OfferEngine,
                (fleet, command, origin) => EngineCommands.Offer(fleet, command.OfferEngine, origin),
                new ExitReport(
                    RelayReport.ReportOneofCase.Engine,
                    command => new RelayReport { Engine = command.OfferEngine },
                    report => new Command { OfferEngine = report.Engine }
                )
            ),
            FromVoter(Kind.PinEngine, (fleet, command, origin) => EngineCommands.Pin(fleet, command.PinEngine, origin)),
            FromVoter(Kind.RequestEngine, (fleet, command, origin) => EngineRequests.Request(fleet, command.RequestEngine, origin)),
            FromAnyServer(
                Kind.ReportEngines,
                (fleet, command, origin) => EngineRequests.Report(fleet, command.ReportEngines, origin),
                new ExitReport(
                    RelayReport.ReportOneofCase.Engines,
                    command => new RelayReport { Engines = command.ReportEngines },
                    report => new Command { ReportEngines = report.Engines }
                )
            ),
            FromVoter(Kind.SetRealityKey, (fleet, command, origin) => RealityKeyCommands.Set(fleet, command.SetRealityKey, origin)),
            FromAnyServer(
                Kind.ReportLocalKeys,
                (fleet, command, origin) => RealityKeyCommands.Report(fleet, command.ReportLocalKeys, origin),
                new ExitReport(
                    RelayReport.ReportOneofCase.LocalKeys,
                    command => new RelayReport { LocalKeys = command.ReportLocalKeys },
                    report => new Command { ReportLocalKeys = report.LocalKeys }
                )
            ),
            FromLeader(Kind.StepVpnRollout, (fleet, command, origin) =>
                AfterVpnChange(fleet, VpnRolloutCommands.Step(fleet, command.StepVpnRollout, origin))
            ),
            FromAnyServer(
                Kind.ReportVpnStep,
                (fleet, command, origin) => AfterVpnChange(fleet, VpnRolloutCommands.Report(fleet, command.ReportVpnStep, origin)),
                new ExitReport(
                    RelayReport.ReportOneofCase.VpnStep,
                    command => new RelayReport { VpnStep = command.ReportVpnStep },
                    report => new Command { ReportVpnStep = report.VpnStep }
                )
            ),
            FromVoter(Kind.EndVpnRollout, (fleet, command, origin) =>
                AfterVpnChange(fleet, VpnRolloutCommands.End(fleet, command.EndVpnRollout, origin))
            ),
            FromAnyServer(
                Kind.DrainForRestart,
                (fleet, command, origin) => RestartDrainCommands.Drain(fleet, command.DrainForRestart, origin),
                new ExitReport(
                    RelayReport.ReportOneofCase.RestartDrain,
                    command => new RelayReport { RestartDrain = command.DrainForRestart },
                    report => new Command { DrainForRestart = report.RestartDrain }
                )
            ),
        ];

    private static Transition AfterVpnChange(FleetData before, Transition transition)
    {
        FleetData next = transition.Fleet;

        // Earlier versions would lose the previous template from their snapshots.
        if (before.Vpn.Version > 0 && !next.Vpn.HasContentOf(before.Vpn) && CommandKinds.IsAgreed(next, Kind.ForceVpnConfiguration))
        {
            next = next with { VpnRollout = next.VpnRollout with { PreviousDocument = before.Vpn } };
        }

        next = RevisionInputs.WithoutUnusedValues(next);
        bool isSame = before.Nodes.Keys.All(server => next.DocumentOn(server) == before.DocumentOn(server));
        return transition with { Fleet = isSame ? next : ServiceCommands.ForgetAnswers(next) };
    }
}
