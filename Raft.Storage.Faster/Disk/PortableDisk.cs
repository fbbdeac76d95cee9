using Microsoft.Extensions.Logging;

namespace Raft.Storage.Faster.Disk;

/// <summary>
/// A directory held through portable .NET APIs, within Windows' rules for open files. It writes the same files as
/// <see cref="LocalDisk"/>. It is for development: <see cref="SyncDirectory"/> is best effort, and .NET hides sync errors on Unix.
/// </summary>
internal sealed class PortableDisk : IDisk
{
    // Every opening deletes a file with this suffix, with either disk layer.
    private const string BarrierName = "barrier" + IDisk.TemporarySuffix;

    private readonly RetryingFileSystem _files;
    private readonly string _directory;
    private readonly IDiskFile _lock;
    private readonly ILogger _logger;
    private readonly OpenFiles _open;
    private readonly Lock _syncing = new();
    private SyncFailedException? _failure;

    private PortableDisk(IFileSystem files, string directory, IDiskFile lockFile, ILogger logger)
    {
        _files = new RetryingFileSystem(files);
        _directory = directory;
        _lock = lockFile;
        _logger = logger;
        _open = new OpenFiles(DeleteLeftover);
    }

    /// <summary>Creates the directory if it is missing, and locks it.</summary>
    /// <exception cref="StorageOpenException">The directory cannot be created or locked.</exception>
    public static PortableDisk Take(IFileSystem files, string path, ILogger logger)
    {
        string directory = Path.GetFullPath(path);
        try
        {
            files.CreateDirectory(directory);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new StorageOpenException($"Cannot create the storage directory {directory}: {e.Message} Use another path.", e);
        }

        return new PortableDisk(files, directory, DirectoryLock.TakePortably(files, directory), logger);
    }

    public string PathOf(string name) => Path.Combine(_directory, name);

    public IReadOnlyList<string> List() =>
        [.. _files.List(_directory).Where(name => name is not (DirectoryLock.Name or BarrierName) && !_open.IsDeleted(name))];

    public IDiskFile Open(string name) =>
        _open.IsDeleted(name) ? throw new FileNotFoundException($"{PathOf(name)} was deleted.") : OpenFile(name, FileMode.Open);

    public INewFile Begin(string name, long length)
    {
        IDiskFile file = CreateEmpty(name);
        return new ZeroedFile(file, length, SyncName, () => DeleteLeftover(name));

        IDiskFile SyncName()
        {
            SyncDirectory();
            return file;
        }
    }

    public IDiskFile CreateEmpty(string name)
    {
        RequireClosed(name);
        try
        {
            return OpenFile(name, FileMode.Create);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new IOException($"Cannot create {PathOf(name)}: {e.Message} {LocalFile.Remedy(e)}, then restart the node.", e);
        }
    }

    public void Rename(string from, string to)
    {
        RequireClosed(from);
        RequireClosed(to);
        _files.Move(PathOf(from), PathOf(to));
    }

    /// <remarks>
    /// .NET cannot sync a directory, so this creates and flushes an empty file. A file system that journals changes of names in order
    /// must then make all earlier changes durable too. Other file systems promise nothing.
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
                FlushBarrier();
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                _failure =
                    e as SyncFailedException
                    ?? new($"Sync of {_directory} failed: {e.Message} {LocalFile.Remedy(e)}, then restart the node.", e.HResult);
                throw _failure;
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

    /// <remarks>
    /// An open file stays on the disk until its last handle is closed, and may survive a crash. The storage deletes only superseded
    /// snapshots while they are open, and the next opening deletes those again.
    /// </remarks>
    public void Delete(string name)
    {
        if (!_open.TryDeferDeletion(name))
        {
            _files.Delete(PathOf(name));
            SyncDirectory();
        }
    }

    /// <remarks>.NET has no API for holes in files. The space is freed when the file is deleted.</remarks>
    public void Discard(string name, long length) { }

    public void Dispose()
    {
        _open.Dispose();
        _lock.Dispose();
    }

    // Windows opens a file twice only if each handle shares the other's access. Several followers may read one snapshot.
    private IDiskFile OpenFile(string name, FileMode mode) => _open.Add(name, _files.Open(PathOf(name), mode, FileShare.ReadWrite));

    // Unix would allow it, and a deferred deletion would then hit the wrong file.
    private void RequireClosed(string name)
    {
        if (_open.IsOpen(name))
        {
            throw new InvalidOperationException($"{PathOf(name)} cannot be renamed or replaced while it is open.");
        }
    }

    private void FlushBarrier()
    {
        string path = PathOf(BarrierName);

        // The name must be new, and a crash may have left the last one.
        _files.Delete(path);
        using (IDiskFile barrier = _files.Open(path, FileMode.CreateNew, FileShare.None))
        {
            barrier.SyncAll();
        }

        DeleteLeftover(BarrierName);
    }

    private void DeleteLeftover(string name)
    {
        try
        {
            _files.Delete(PathOf(name));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            _logger.NotDeleted(e, PathOf(name));
        }
    }
}
