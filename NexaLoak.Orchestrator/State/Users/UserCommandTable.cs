using NexaLoak.Orchestrator.Protos;
using static NexaLoak.Orchestrator.Fleet.CommandDefinition;
using Kind = NexaLoak.Orchestrator.Protos.Command.KindOneofCase;

namespace NexaLoak.Orchestrator.Fleet.Users;

/// <summary>This feature's rows of the <see cref="CommandTable"/>.</summary>
internal static class UserCommandTable
{
    /// <summary>One row for each kind of command.</summary>
    public static CommandDefinition[] Rows =>
        [
            FromVoter(Kind.SaveUsers, (fleet, command, origin) => UserCommands.Save(fleet, command.SaveUsers, origin)),
            FromVoter(Kind.PatchUser, (fleet, command, origin) => UserCommands.Patch(fleet, command.PatchUser, origin)),
            FromVoter(Kind.RenewUser, (fleet, command, origin) => UserCommands.Renew(fleet, command.RenewUser, origin)),
            FromVoter(Kind.RenewUsers, (fleet, command, origin) => UserChanges.Renew(fleet, command.RenewUsers, origin)),
            FromVoter(Kind.RenameUser, (fleet, command, _) => UserRenaming.Rename(fleet, command.RenameUser)),
            FromVoter(Kind.RemoveUsers, (fleet, command, _) => UserCommands.Remove(fleet, command.RemoveUsers)),
            FromVoter(Kind.ChangeUsers, (fleet, command, origin) => UserChanges.Change(fleet, command.ChangeUsers, origin)),
            FromVoter(Kind.UndoPurchase, (fleet, command, origin) => PurchaseUndo.Undo(fleet, command.UndoPurchase, origin)),
            FromVoter(Kind.SavePlan, (fleet, command, _) => PlanCommands.Save(fleet, command.SavePlan)),
            FromVoter(Kind.RemovePlan, (fleet, command, _) => PlanCommands.Remove(fleet, command.RemovePlan)),
            FromVoter(Kind.SetHardwareIdMode, (fleet, command, _) => HardwareIds.SetMode(fleet, command.SetHardwareIdMode)),
            FromVoter(Kind.ReportHardwareIds, (fleet, command, origin) => HardwareIds.Report(fleet, command.ReportHardwareIds, origin)),
            FromVoter(Kind.RemoveHardwareIds, (fleet, command, _) => HardwareIds.Remove(fleet, command.RemoveHardwareIds)),
            FromAnyServer(
                Kind.ReportDevices,
                (fleet, command, origin) => DeviceCommands.Report(fleet, command.ReportDevices, origin),
                new ExitReport(
                    RelayReport.ReportOneofCase.Devices,
                    command => new RelayReport { Devices = command.ReportDevices },
                    report => new Command { ReportDevices = report.Devices }
                )
            ),
        ];
}
