using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Recovery;

namespace NexaLoak.Orchestrator.Up;

/// <summary>Finds the backup for <c>up --restore</c>, and says how old it is.</summary>
/// <param name="ownDirectories">Where this machine keeps backups of the fleet.</param>
/// <param name="keys">The keys.</param>
/// <param name="progress">Gets the choice, and the files that were skipped.</param>
/// <param name="time">Tells the age.</param>
internal sealed class RestoreChoice(IReadOnlyList<string> ownDirectories, RecoveryFile keys, UpProgress progress, TimeProvider time)
{
    private const string KeyOption = "--recovery-file";

    /// <summary>Opens the backup.</summary>
    /// <param name="path">A file, a directory for its newest backup, or <c>null</c> for the newest that this machine keeps.</param>
    /// <exception cref="OperatorException">There is none, or it does not open.</exception>
    public (string File, OpenedBackup Backup) Open(string? path)
    {
        bool isNamed = path is not null && !Directory.Exists(path);
        (string file, OpenedBackup backup) = isNamed
            ? (path!, OpenedBackup.Read(path!, keys, KeyOption))
            : Newest(path is null ? ownDirectories : [path]);
        int users = backup.Fleet.Users.Users.Count;
        progress.Line(
            $"{(isNamed ? "The backup" : "The newest backup")} is {file}. It is {AgeOf(backup)}, and has {users} "
                + $"{(users == 1 ? "user" : "users")}. Changes after {Words.Moment(backup.Content.TimeUnixMs)} are not in it."
        );

        // The operator has not asked about these files, so one that does not open is no news.
        if (
            path is not null
            && NewestBackup.In(ownDirectories, keys, KeyOption, skipped: _ => { }) is var (ownFile, own)
            && own.Content.Cluster == backup.Content.Cluster
            && own.IsNewerThan(backup)
        )
        {
            progress.Line($"Warning: {ownFile} is newer; it is {AgeOf(own)}. To restore that one, write --restore without a file.");
        }

        return (file, backup);
    }

    private (string, OpenedBackup) Newest(IReadOnlyList<string> directories) =>
        NewestBackup.In(directories, keys, KeyOption, reason => progress.Line($"Skipped: {reason}"))
        ?? throw new OperatorException(
            (directories.Count == 0 ? "This machine keeps no backup of the fleet." : $"No backup in {directories[0]} can be restored.")
                + " Name one with --restore FILE, such as the last that the Telegram bot has sent, or one from a voter's "
                + "/var/lib/nexaloak/backups."
        );

    private string AgeOf(OpenedBackup backup) =>
        $"{Words.Duration(Math.Max(0, time.GetUtcNow().ToUnixTimeMilliseconds() - backup.Content.TimeUnixMs))} old";
}
