using System.Globalization;
using System.Text.RegularExpressions;
using NexaLoak.Orchestrator.Configuration;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Sealing;

namespace NexaLoak.Orchestrator.Recovery;

/// <summary>The backups that the operator's machine keeps of a fleet.</summary>
internal sealed partial class BackupFolder(string directory, TimeProvider time)
{
    private const int KeptNewest = 5;
    private const int KeptDays = 14;
    private const int DateLength = 8;

    // Traffic counters and certificates change without a new revision.
    private static readonly TimeSpan MaxAge = TimeSpan.FromDays(1);

    // The newest backup's revision and file name.
    private string MarkerFile => Path.Combine(directory, "last-backup");

    /// <summary>Whether it needs a new backup: daily, and after each change while only one server has the fleet's state.</summary>
    public bool IsDue(BackupCopyResponse fleet) =>
        !File.Exists(MarkerFile)
        || File.ReadAllText(MarkerFile).Split(' ', StringSplitOptions.TrimEntries) is not [var revision, var name]
        || !File.Exists(Path.Combine(directory, name))
        || (time.GetUtcNow().UtcDateTime - File.GetLastWriteTimeUtc(Path.Combine(directory, name))).Duration() >= MaxAge
        || (
            fleet.OnlyServer is not null && (fleet.UnsavedSince is not null || revision != FormattableString.Invariant($"{fleet.Revision}"))
        );

    /// <summary>Stores a backup, and deletes the earlier ones that it no longer needs.</summary>
    /// <param name="backup">The file's content.</param>
    /// <param name="revision">The fleet's revision before the download.</param>
    /// <returns>The file.</returns>
    /// <exception cref="OperatorException">The content is not a backup.</exception>
    public string Add(byte[] backup, long revision)
    {
        if (!Box.IsBeginning(backup))
        {
            throw new OperatorException("The server has sent something that is not a backup. Run 'nexaloak doctor' there.");
        }

        DateTime now = time.GetUtcNow().UtcDateTime;
        string name = string.Create(CultureInfo.InvariantCulture, $"{now:yyyyMMdd'T'HHmmss'Z'}.backup");
        string file = Path.Combine(directory, name);
        PrivateFile.CreateFolder(directory);
        PrivateFile.Replace(file, backup);
        File.SetLastWriteTimeUtc(file, now);
        PrivateFile.Replace(MarkerFile, FormattableString.Invariant($"{revision} {name}\n"));

        // The earlier days undo a mistake, such as a removal of all users, that the newest backups already contain.
        string[] own = [.. new DirectoryInfo(directory).GetFiles().Select(one => one.Name).Where(one => OwnName().IsMatch(one))];
        IEnumerable<string> newestFirst = own.OrderDescending(StringComparer.Ordinal);
        IEnumerable<string> kept = newestFirst.Take(KeptNewest).Concat(newestFirst.DistinctBy(one => one[..DateLength]).Take(KeptDays));
        foreach (string old in own.Except(kept.Append(name)))
        {
            File.Delete(Path.Combine(directory, old));
        }

        return file;
    }

    [GeneratedRegex(@"^[0-9]{8}T[0-9]{6}Z\.backup$")]
    private static partial Regex OwnName();
}
