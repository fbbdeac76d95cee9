namespace NexaLoak.Orchestrator.Recovery;

/// <summary>Chooses among the backups in some directories.</summary>
internal static class NewestBackup
{
    /// <summary>The one with the latest state, whatever the files' names and the clocks say; <c>null</c> if none opens.</summary>
    /// <param name="directories">Where to look. They need not exist.</param>
    /// <param name="keys">The keys.</param>
    /// <param name="keyOption">The option that names them, for messages.</param>
    /// <param name="skipped">Gets the reason for each file that does not open.</param>
    public static (string File, OpenedBackup Backup)? In(
        IEnumerable<string> directories,
        RecoveryFile keys,
        string keyOption,
        Action<string> skipped
    )
    {
        (string File, OpenedBackup Backup)? newest = null;
        IEnumerable<string> files = directories.Distinct().Where(Directory.Exists).SelectMany(one => Directory.GetFiles(one, "*.backup"));
        foreach (string file in files.Order(StringComparer.Ordinal))
        {
            try
            {
                var backup = OpenedBackup.Read(file, keys, keyOption);
                newest = newest is null || backup.IsNewerThan(newest.Value.Backup) ? (file, backup) : newest;
            }
            catch (OperatorException error)
            {
                skipped(error.Message);
            }
        }

        return newest;
    }
}
