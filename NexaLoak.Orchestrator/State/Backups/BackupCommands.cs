using NexaLoak.Orchestrator.Fleet.Membership.Versions;
using NexaLoak.Orchestrator.Protos;
using Kind = NexaLoak.Orchestrator.Protos.Command.KindOneofCase;

namespace NexaLoak.Orchestrator.Fleet.Backups;

/// <summary>Tracks the changes that a restore would lose, and the copies that have them.</summary>
internal static class BackupCommands
{
    /// <summary>This feature's rows of the <see cref="CommandTable"/>.</summary>
    public static CommandDefinition[] Rows =>
        [CommandDefinition.FromVoter(Kind.RecordBackupCopy, (fleet, command, origin) => Record(fleet, command.RecordBackupCopy, origin))];

    /// <summary>Whether the fleet tracks its copies.</summary>
    public static bool AreActive(FleetData fleet) => CommandKinds.IsAgreed(fleet, Kind.RecordBackupCopy);

    /// <summary>Counts a caller's command as a change. The fleet repeats its own work after a restore, and that voids all tokens.</summary>
    public static Transition Observe(Transition done, Command command)
    {
        if (
            !done.Reply.Accepted
            || command.Action.Length == 0
            || command.KindCase is Kind.RecordRequest or Kind.RecordBackupCopy or Kind.SaveToken or Kind.RemoveToken
            || !AreActive(done.Fleet)
        )
        {
            return done;
        }

        BackupCopies before = done.Fleet.BackupCopies;
        BackupCopies after = before with
        {
            Revision = Math.Max(before.Revision + 1, command.TimeUnixMs),
            UnsavedSinceUnixMs = before.UnsavedSinceUnixMs == 0 ? command.TimeUnixMs : before.UnsavedSinceUnixMs,
        };
        return done with { Fleet = done.Fleet with { BackupCopies = after } };
    }

    private static Transition Record(FleetData fleet, RecordBackupCopy copy, CommandOrigin origin)
    {
        BackupCopies copies = fleet.BackupCopies;
        if (
            copy.Revision < 0
            || copy.Revision > copies.Revision
            || copy.Destination is not (BackupDestination.Operator or BackupDestination.Upload or BackupDestination.Telegram)
        )
        {
            return Transition.Invalid(fleet, "The fleet has no such revision. Read the current one, and download the backup again.");
        }

        if (copy.Destination == BackupDestination.Telegram)
        {
            copies = copies with { TelegramUnixMs = origin.TimeUnixMs, TelegramScheduleUnixMs = copy.ScheduleUnixMs };
        }

        if (copy.Revision >= copies.CopiedRevision)
        {
            // A change during the download came after the last one in the copy, whose time the revision is.
            long since = Math.Max(copies.UnsavedSinceUnixMs, Math.Min(copy.Revision, origin.TimeUnixMs));
            copies = copies with
            {
                CopiedRevision = copy.Revision,
                UnsavedSinceUnixMs = copy.Revision == copies.Revision ? 0 : since,
                CopiedUnixMs = origin.TimeUnixMs,
                Destination = copy.Destination,
            };
        }

        return Transition.Accepted(fleet with { BackupCopies = copies });
    }
}
