using static NexaLoak.Orchestrator.Fleet.CommandDefinition;
using Kind = NexaLoak.Orchestrator.Protos.Command.KindOneofCase;

namespace NexaLoak.Orchestrator.Fleet.Alerts;

/// <summary>This feature's rows of the <see cref="CommandTable"/>.</summary>
internal static class AlertCommandTable
{
    /// <summary>One row for each kind of command.</summary>
    public static CommandDefinition[] Rows =>
        [
            FromLeader(Kind.NoteAlerts, (fleet, command, _) => AlertCommands.Note(fleet, command.NoteAlerts)),
            FromVoter(Kind.MuteAlerts, (fleet, command, origin) => AlertCommands.Mute(fleet, command.MuteAlerts, origin)),
            FromLeader(Kind.NoteChat, (fleet, command, _) => AlertCommands.Note(fleet, command.NoteChat)),
            FromVoter(Kind.DismissAdvice, (fleet, command, _) => AlertCommands.Dismiss(fleet, command.DismissAdvice)),
        ];
}
