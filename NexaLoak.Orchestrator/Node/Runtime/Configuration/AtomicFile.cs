namespace NexaLoak.Orchestrator.Configuration;

/// <summary>
/// A draft that replaces a file in one step, so that a reader finds the old or the new content in full, also after a power cut.
/// Only its owner may read it. Disposing it before <see cref="Commit"/> deletes it. Not thread-safe.
/// </summary>
internal sealed class AtomicFile : IDisposable
{
    private bool _isCommitted;

    /// <summary>Creates the draft, which must be in the directory of the file that it is to replace.</summary>
    public AtomicFile(string draftPath)
    {
        // Root also writes into the service user's directories, and must not follow a link left under this name.
        File.Delete(draftPath);
        DraftPath = draftPath;
        Content = PrivateFile.Open(draftPath, FileMode.CreateNew);
    }

    /// <summary>Where the draft is.</summary>
    public string DraftPath { get; }

    /// <summary>The draft's content, unbuffered.</summary>
    public FileStream Content { get; }

    /// <summary>Creates the draft of a file. A file has one such draft, so its writers must take turns.</summary>
    public static AtomicFile For(string file) => new($"{file}.new");

    /// <summary>Replaces a file with a copy of another, including its permissions.</summary>
    public static void Copy(string source, string file)
    {
        using FileStream original = File.OpenRead(source);
        using AtomicFile draft = For(file);
        original.CopyTo(draft.Content);
        if (!OperatingSystem.IsWindows())
        {
            const UnixFileMode Special = UnixFileMode.SetUser | UnixFileMode.SetGroup | UnixFileMode.StickyBit;
            File.SetUnixFileMode(draft.Content.SafeFileHandle, File.GetUnixFileMode(original.SafeFileHandle) & ~Special);
        }

        draft.Commit(file);
    }

    /// <summary>Syncs the draft, renames it to <paramref name="file"/>, and syncs the directory.</summary>
    /// <exception cref="IOException">A step failed. The old content stays, unless it was the last step.</exception>
    public void Commit(string file)
    {
        DiskSync.SyncFile(Content);
        Content.Dispose();
        File.Move(DraftPath, file, overwrite: true);
        _isCommitted = true;
        DiskSync.SyncDirectoryOf(file);
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        Content.Dispose();
        if (!_isCommitted)
        {
            File.Delete(DraftPath);
        }
    }
}
