using static NexaLoak.Orchestrator.Fleet.CommandDefinition;
using Kind = NexaLoak.Orchestrator.Protos.Command.KindOneofCase;

namespace NexaLoak.Orchestrator.Fleet.Announcements;

/// <summary>This feature's rows of the <see cref="CommandTable"/>.</summary>
internal static class AnnouncementCommandTable
{
    /// <summary>One row for each kind of command.</summary>
    public static CommandDefinition[] Rows =>
        [
            FromVoter(Kind.Announce, (fleet, command, origin) =>
                AnnouncementCommands.Announce(fleet, command.Announce, command.Author, origin)
            ),
            FromVoter(Kind.WithdrawAnnouncement, (fleet, command, _) =>
                AnnouncementCommands.Withdraw(fleet, command.WithdrawAnnouncement.Number)
            ),
            FromLeader(Kind.NoteAnnounced, (fleet, command, _) => AnnouncementCommands.Note(fleet, command.NoteAnnounced)),
        ];
}
