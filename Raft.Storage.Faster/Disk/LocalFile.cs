using System.Runtime.Versioning;
using Microsoft.Win32.SafeHandles;

namespace Raft.Storage.Faster.Disk;

/// <summary>A file of a <see cref="LocalDisk"/> or a <see cref="PortableDisk"/>.</summary>
internal sealed class LocalFile : IDiskFile
{
    private const int NoSpace = 28; // ENOSPC of Linux
    private const int NoQuota = 122; // EDQUOT
    private const int DiskFull = unchecked((int)0x80070070); // ERROR_DISK_FULL of Windows

    private readonly SafeFileHandle _handle;
    private readonly string _path;
    private readonly bool _portable;

    private LocalFile(SafeFileHandle handle, string path, bool portable)
    {
        _handle = handle;
        _path = path;
        _portable = portable;
    }

    public string Path => _path;

    public long Length => RandomAccess.GetLength(_handle);

    [SupportedOSPlatformGuard("linux")]
    private bool UsesLibc => OperatingSystem.IsLinux() && !_portable;

    /// <summary>Opens or creates a file. A <paramref name="portable"/> one makes no native calls, on Linux either.</summary>
    /// <exception cref="IOException">It failed; the message names the file.</exception>
    public static LocalFile Open(string path, FileMode mode, FileAccess access, FileShare share, bool portable = false)
    {
        SafeFileHandle handle = File.OpenHandle(path, mode, access, share);
        try
        {
            // Here .NET learns, once for all, that the file has positions. When it learned that no sooner than with the first write, it would take a file on
            // a disk that is just gone for a pipe, and write without regard to the offset.
            RandomAccess.GetLength(handle);
            return new LocalFile(handle, path, portable);
        }
        catch (NotSupportedException e)
        {
            handle.Dispose();
            throw new IOException($"Opening {path} failed: its content is not accessible. Check the disk, then restart the node.", e);
        }
        catch
        {
            handle.Dispose();
            throw;
        }
    }

    public void Read(long offset, Span<byte> into)
    {
        while (into.Length > 0)
        {
            int read = ReadSome(offset, into);
            if (read == 0)
            {
                into.Clear();
                return;
            }

            offset += read;
            into = into[read..];
        }
    }

    public void Write(long offset, ReadOnlySpan<byte> bytes)
    {
        try
        {
            RandomAccess.Write(_handle, bytes, offset);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new IOException($"Write to {_path} failed at offset {offset}: {e.Message} {Remedy(e)}, then restart the node.", e);
        }
    }

    /// <summary>What to do about a failed write.</summary>
    public static string Remedy(Exception failure) => Remedy(failure.HResult);

    /// <summary>What to do about an error of the system.</summary>
    public static string Remedy(int error) => error is NoSpace or NoQuota or DiskFull ? "Make room on the disk" : "Check the disk";

    public bool TryAllocate(long length) => UsesLibc && Libc.TryAllocate(_handle, length);

    public void BeginWriteback(long offset, long length)
    {
        if (UsesLibc)
        {
            Libc.BeginWriteback(_handle, offset, length);
        }
    }

    public void Sync()
    {
        if (UsesLibc)
        {
            Libc.SyncData(_handle, _path);
        }
        else
        {
            FlushToDisk();
        }
    }

    public void SyncAll()
    {
        if (UsesLibc)
        {
            Libc.SyncAll(_handle, _path);
        }
        else
        {
            FlushToDisk();
        }
    }

    public void Dispose() => _handle.Dispose();

    private void FlushToDisk()
    {
        try
        {
            RandomAccess.FlushToDisk(_handle);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new SyncFailedException($"Sync of {_path} failed: {e.Message} {Remedy(e)}, then restart the node.", e.HResult);
        }
    }

    private int ReadSome(long offset, Span<byte> into)
    {
        try
        {
            return RandomAccess.Read(_handle, into, offset);
        }
        catch (IOException e)
        {
            throw new IOException($"Reading {_path} failed at offset {offset}: {e.Message} Check the disk.", e);
        }
    }
}
