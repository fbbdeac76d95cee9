using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Fleet.Secrets;

namespace NexaLoak.Orchestrator.Fleet.Backups;

/// <summary>Says which changes the loss of one server would destroy.</summary>
internal static class BackupAdvice
{
    private const string Id = "backup";

    /// <summary>The advice; <c>null</c> if a second machine has every change.</summary>
    /// <param name="fleet">The state.</param>
    /// <param name="isSentOnSchedule">Whether the schedule has an upload URL or a Telegram chat.</param>
    public static Advice? Of(FleetData fleet, bool isSentOnSchedule)
    {
        if (!BackupCommands.AreActive(fleet) || BackupCopies.OnlyServer(fleet) is not { } server || Since(fleet, server) is not { } since)
        {
            return null;
        }

        Message remedy =
            !fleet.Secrets.Secrets.ContainsKey(SecretNames.Backup)
                ? Message.Of("turn_on_backups", $"Turn on backups with {Advised.TurnOnBackups():schedule}.")
            : isSentOnSchedule
                ? Message.Of(
                    "save_backup_early",
                    $"The next scheduled backup will have them. To save them now, run {Advised.SaveBackup():save} on your own machine."
                )
            : Message.Of(
                "save_backup",
                $"Run {Advised.SaveBackup():save} on your own machine, or get daily backups in Telegram with {Advised.SendBackups():send}."
            );
        Message risk = Message.Of("changes_unsaved", $"Changes since {Words.Moment(since):time} exist only on {server:server}.");
        return new Advice(Id, Message.Join(" ", risk, remedy));
    }

    private static long? Since(FleetData fleet, string server)
    {
        BackupCopies copies = fleet.BackupCopies;

        // A lost standby has the changes up to its loss.
        long replicated = fleet.Nodes.Values.Where(fleet.Membership.Votes).Max(node => fleet.Server(node).DisconnectedSince) ?? 0;
        if (copies.UnsavedSinceUnixMs == 0 || copies.Revision < replicated)
        {
            return null;
        }

        // An upgraded fleet has changes from before it counted them.
        long unsaved = copies.CopiedUnixMs == 0 ? fleet.Nodes[server].RegisteredUnixMs : copies.UnsavedSinceUnixMs;
        return Math.Max(unsaved, replicated);
    }
}
