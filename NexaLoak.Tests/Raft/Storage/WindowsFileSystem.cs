using System.Collections.Concurrent;
using Microsoft.Extensions.Logging.Abstractions;
using Raft.Storage.Faster.Disk;

namespace NexaLoak.Tests.Storage;

/// <summary>
/// Windows' rules for open files, on a <see cref="SimulatedDisk"/>. Share modes are mandatory. An open file cannot be deleted, renamed or
/// replaced. The directory cannot be opened, renamed or deleted. Changes of names become durable in order, when a new file is flushed.
/// </summary>
internal sealed class WindowsFileSystem(SimulatedDisk disk) : IFileSystem
{
    public const string Root = "/simulated";

    private readonly Lock _gate = new();
    private readonly List<Handle> _handles = [];

    /// <summary>The operations that broke a rule, except for attempts on the lock file.</summary>
    public ConcurrentQueue<string> Refused { get; } = [];

    /// <summary>Runs in place of each delay.</summary>
    public Action<TimeSpan> OnWait { get; set; } = static _ => { };

    /// <summary>False for a file system that ignores share modes, as macOS does when .NET's file locking is disabled.</summary>
    public bool HasLocks { get; init; } = true;

    public int OpenHandles
    {
        get
        {
            lock (_gate)
            {
                return _handles.Count;
            }
        }
    }

    public PortableDisk Take() => PortableDisk.Take(this, Root, NullLogger.Instance);

    public void CreateDirectory(string path) => ArgumentOutOfRangeException.ThrowIfNotEqual(path, Root);

    public IReadOnlyList<string> List(string directory) => disk.List();

    public IDiskFile Open(string path, FileMode mode, FileShare share)
    {
        lock (_gate)
        {
            // Every handle reads and writes, so both sides must share both.
            string name = NameOf(path);
            if (HasLocks && _handles.Exists(open => open.Name == name && !(open.Share & share).HasFlag(FileShare.ReadWrite)))
            {
                throw SharingViolation("open", name);
            }

            bool exists = disk.List().Contains(name);
            bool creates = mode switch
            {
                FileMode.Open when !exists => throw new FileNotFoundException(path),
                FileMode.CreateNew when exists => throw new IOException($"{path} already exists."),
                _ => !exists || mode == FileMode.Create,
            };
            var handle = new Handle(this, name, share, creates ? disk.CreateEmpty(name) : disk.Open(name), isNew: !exists);
            _handles.Add(handle);
            return handle;
        }
    }

    public void Move(string from, string to)
    {
        lock (_gate)
        {
            RequireClosed("rename", NameOf(from));
            if (_handles.Exists(open => open.Name == NameOf(to)))
            {
                Refused.Enqueue($"replace {NameOf(to)}");
                throw new UnauthorizedAccessException("Access to the path is denied.");
            }

            disk.Rename(NameOf(from), NameOf(to));
        }
    }

    public void Delete(string path)
    {
        lock (_gate)
        {
            RequireClosed("delete", NameOf(path));
            if (disk.List().Contains(NameOf(path)))
            {
                disk.Unlink(NameOf(path));
            }
        }
    }

    public void Wait(TimeSpan delay) => OnWait(delay);

    private string NameOf(string path)
    {
        if (Path.GetDirectoryName(path) != Root || path.EndsWith('/') || Path.GetFileName(path).Any("<>:\"\\|?*".Contains))
        {
            Refused.Enqueue($"use {path}");
            throw new UnauthorizedAccessException($"{path} is a directory, or is no valid name.");
        }

        return Path.GetFileName(path);
    }

    private void RequireClosed(string operation, string name)
    {
        if (_handles.Exists(open => open.Name == name))
        {
            throw SharingViolation(operation, name);
        }
    }

    private IOException SharingViolation(string operation, string name)
    {
        if (name != DirectoryLock.Name)
        {
            Refused.Enqueue($"{operation} {name}");
        }

        return new IOException($"{name} is being used by another process.", RetryingFileSystem.SharingViolation);
    }

    private void CommitNames() => disk.SyncDirectory();

    private void Close(Handle handle)
    {
        lock (_gate)
        {
            if (_handles.Remove(handle) && handle.Name == DirectoryLock.Name)
            {
                disk.Dispose();
            }
        }
    }

    private sealed class Handle(WindowsFileSystem owner, string name, FileShare share, IDiskFile file, bool isNew) : IDiskFile
    {
        private volatile bool _closed;
        private bool _isNew = isNew;

        public string Name => name;

        public FileShare Share => share;

        public string Path => file.Path;

        public long Length => Opened.Length;

        private IDiskFile Opened => _closed ? throw new ObjectDisposedException(name) : file;

        public void Read(long offset, Span<byte> into) => Opened.Read(offset, into);

        public void Write(long offset, ReadOnlySpan<byte> bytes) => Opened.Write(offset, bytes);

        public void Sync()
        {
            Opened.Sync();
            if (_isNew)
            {
                owner.CommitNames();
                _isNew = false;
            }
        }

        public void SyncAll() => Sync();

        public void Dispose()
        {
            _closed = true;
            owner.Close(this);
        }
    }
}
