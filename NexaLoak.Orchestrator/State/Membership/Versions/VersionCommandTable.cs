using static NexaLoak.Orchestrator.Fleet.CommandDefinition;
using Kind = NexaLoak.Orchestrator.Protos.Command.KindOneofCase;

namespace NexaLoak.Orchestrator.Fleet.Membership.Versions;

/// <summary>This feature's rows of the <see cref="CommandTable"/>.</summary>
internal static class VersionCommandTable
{
    /// <summary>One row for each kind of command.</summary>
    public static CommandDefinition[] Rows =>
        [
            FromVoter(Kind.AnnounceKinds, (fleet, _, _) => Transition.Refused(fleet, "Noted. An announcement changes nothing.")),
            FromLeader(Kind.AgreeOnKinds, (fleet, command, _) => CommandKinds.Agree(fleet, command.AgreeOnKinds)),
        ];
}
