using NexaLoak.Orchestrator.Fleet.Mesh.Guests;
using NexaLoak.Orchestrator.Fleet.Mesh.Static;
using NexaLoak.Orchestrator.Protos;
using static NexaLoak.Orchestrator.Fleet.CommandDefinition;
using Kind = NexaLoak.Orchestrator.Protos.Command.KindOneofCase;

namespace NexaLoak.Orchestrator.Fleet.Mesh;

/// <summary>This feature's rows of the <see cref="CommandTable"/>.</summary>
internal static class MeshCommandTable
{
    /// <summary>One row for each kind of command.</summary>
    public static CommandDefinition[] Rows =>
        [
            FromVoter(Kind.SetMesh, (fleet, command, _) => MeshCommands.Set(fleet, command.SetMesh)),
            FromVoter(Kind.ChangeMesh, (fleet, command, _) => MeshCommands.Change(fleet, command.ChangeMesh)),
            FromAnyServer(
                Kind.ReportMesh,
                (fleet, command, origin) => MeshCommands.Report(fleet, command.ReportMesh, origin),
                new ExitReport(
                    RelayReport.ReportOneofCase.Mesh,
                    command => new RelayReport { Mesh = command.ReportMesh },
                    report => new Command { ReportMesh = report.Mesh }
                )
            ),
            FromAnyServer(
                Kind.AnnounceLocalAddress,
                (fleet, command, origin) => MeshCommands.AnnounceLocalAddress(fleet, command.AnnounceLocalAddress.Address, origin),
                new ExitReport(
                    RelayReport.ReportOneofCase.LocalAddress,
                    command => new RelayReport { LocalAddress = command.AnnounceLocalAddress.Address },
                    report => new Command { AnnounceLocalAddress = new AnnounceLocalAddress { Address = report.LocalAddress } }
                )
            ),
            FromLeader(Kind.SetWays, (fleet, command, _) => MeshCommands.SetWays(fleet, command.SetWays)),
            FromVoter(Kind.SetMeshCost, (fleet, command, _) => MeshCommands.SetCost(fleet, command.SetMeshCost)),
            FromVoter(Kind.SetMeshLatency, (fleet, command, _) => MeshCommands.SetLatency(fleet, command.SetMeshLatency)),
            FromVoter(Kind.AddGuest, (fleet, command, origin) => GuestCommands.Add(fleet, command.AddGuest, origin)),
            FromVoter(Kind.RemoveGuest, (fleet, command, _) => GuestCommands.Remove(fleet, command.RemoveGuest)),
            FromVoter(Kind.MoveGuest, (fleet, command, _) => GuestCommands.Move(fleet, command.MoveGuest)),
            FromVoter(Kind.SetNextHops, (fleet, command, _) => StaticWays.Set(fleet, command.SetNextHops)),
        ];
}
