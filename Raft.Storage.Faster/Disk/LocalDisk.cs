using System.Runtime.Versioning;
using Microsoft.Win32.SafeHandles;

namespace Raft.Storage.Faster.Disk;

/// <summary>A directory of the file system, held for this process alone.</summary>
[SupportedOSPlatform("linux")]
internal sealed class LocalDisk : IDisk
{
    private readonly string _directory;
    private readonly SafeFileHandle _lock;
    private readonly Lock _syncing = new();
    private SyncFailedException? _failure;

    private LocalDisk(string directory, SafeFileHandle lockFile)
    {
        _directory = directory;
        _lock = lockFile;
    }

    /// <summary>Creates the directory where it is missing, and takes it.</summary>
    /// <exception cref="StorageOpenException">It can't be had; the message says why.</exception>
    public static LocalDisk Take(string path)
    {
        string directory = Path.GetFullPath(path);
        if (File.Exists(directory))
        {
            throw new StorageOpenException($"Cannot use {directory} as storage: it is a file, not a directory. Use another path.");
        }

        try
        {
            CreateDurably(directory);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new StorageOpenException($"Cannot create the storage directory {directory}: {e.Message}", e);
        }

        return new LocalDisk(directory, DirectoryLock.Take(directory));
    }

    public string PathOf(string name) => Path.Combine(_directory, name);

    public IReadOnlyList<string> List() => [.. Directory.EnumerateFiles(_directory).Select(path => Path.GetFileName(path))];

    public IDiskFile Open(string name) => OpenFile(name, FileMode.Open);

    public INewFile Begin(string name, long length)
    {
        LocalFile file = CreateFile(name);
        return new ZeroedFile(file, length, SyncName, () => RemoveUnfinished(file.Path));

        IDiskFile SyncName()
        {
            SyncDirectory();
            return file;
        }
    }

    public bool TryAllocate(string name, long length)
    {
        using LocalFile file = CreateFile(name);
        if (!file.TryAllocate(length))
        {
            return false;
        }

        file.SyncAll();
        SyncDirectory();
        return true;
    }

    public IDiskFile CreateEmpty(string name) => CreateFile(name);

    public void Rename(string from, string to) => File.Move(PathOf(from), PathOf(to), overwrite: true);

    /// <remarks>
    /// The system tells of a failure once, to whoever syncs next, and may take all names for written from then on. Those that another thread had changed
    /// are as much in doubt, so its sync must fail as well.
    /// </remarks>
    public void SyncDirectory()
    {
        lock (_syncing)
        {
            if (_failure is not null)
            {
                throw new SyncFailedException(_failure.Message, _failure.HResult);
            }

            try
            {
                Libc.SyncDirectory(_directory);
            }
            catch (SyncFailedException e)
            {
                _failure = e;
                throw;
            }
        }
    }

    public void Publish(string name, ReadOnlySpan<byte> content)
    {
        string temporary = name + IDisk.TemporarySuffix;
        using (IDiskFile file = CreateEmpty(temporary))
        {
            file.Write(0, content);
            file.SyncAll();
        }

        Rename(temporary, name);
        SyncDirectory();
    }

    public void Delete(string name)
    {
        File.Delete(PathOf(name));
        SyncDirectory();
    }

    public void Discard(string name, long length)
    {
        string path = PathOf(name);
        using SafeFileHandle file = File.OpenHandle(path, FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite);
        Libc.PunchHole(file, path, length);
    }

    public void Dispose() => _lock.Dispose();

    /// <summary>What there is of the file would only keep a full disk full. If it stays, the next opening removes it.</summary>
    private static void RemoveUnfinished(string path)
    {
        try
        {
            File.Delete(path);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // Why the file was not finished is what must be told.
        }
    }

    private LocalFile CreateFile(string name)
    {
        try
        {
            return OpenFile(name, FileMode.Create);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new IOException($"Cannot create {PathOf(name)}: {e.Message} {LocalFile.Remedy(e)}, then restart the node.", e);
        }
    }

    private LocalFile OpenFile(string name, FileMode mode) => LocalFile.Open(PathOf(name), mode, FileAccess.ReadWrite, FileShare.Read);

    /// <summary>
    /// Creates the directory with those above it, and makes their names durable, also where a process created them that died before it had done so. Once there
    /// is a marker, that has been done: whatever makes the storage's first promise comes after it.
    /// </summary>
    private static void CreateDurably(string directory)
    {
        if (File.Exists(Path.Combine(directory, MarkerFile.Name)))
        {
            return;
        }

        Directory.CreateDirectory(directory);
        for (string? parent = Path.GetDirectoryName(directory); parent is not null; parent = Path.GetDirectoryName(parent))
        {
            // Where this user can't write, none of the names is of its making. It may be that such a directory can't even be opened.
            if (Libc.MayWrite(parent))
            {
                Libc.SyncDirectory(parent);
            }
        }
    }
}
