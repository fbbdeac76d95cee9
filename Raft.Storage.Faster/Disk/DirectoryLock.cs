using System.Globalization;
using System.Runtime.Versioning;
using Microsoft.Win32.SafeHandles;

namespace Raft.Storage.Faster.Disk;

/// <summary>
/// The lock of a directory: a node holds it alone, whoever only reads shares it. It is an advisory lock on a file (flock), which the kernel drops with the
/// process that holds it, however that ends. The file stays behind and says nothing.
/// </summary>
/// <remarks>
/// .NET takes the same lock when it opens the file, but not where DOTNET_SYSTEM_IO_DISABLEFILELOCKING is set, and it goes on without a word where the file system
/// refuses. So the lock is asked for once more, and the answer counts.
/// </remarks>
internal static class DirectoryLock
{
    /// <summary>Name of the file.</summary>
    public const string Name = "lock";

    /// <summary>Takes the lock for a node.</summary>
    /// <exception cref="StorageOpenException">It can't be had; the message says why.</exception>
    [SupportedOSPlatform("linux")]
    public static SafeFileHandle Take(string directory)
    {
        string path = Path.Combine(directory, Name);
        try
        {
            SafeFileHandle file = File.OpenHandle(path, FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None);
            return FileLock.TryTake(file, path) ? file : throw new StorageOpenException(Taken(directory, path, "Is another node running on it?"));
        }
        catch (UnauthorizedAccessException e)
        {
            throw NoPermission(directory, e);
        }
        catch (IOException e) when (e is not StorageOpenException)
        {
            throw new StorageOpenException(Taken(directory, path, $"{e.Message} Is another node running on it?"), e);
        }
    }

    /// <summary>Takes the lock for a node with .NET's own means: a share mode on Windows, and the same flock on Unix.</summary>
    /// <exception cref="StorageOpenException">Another process has it, access is denied, or file locks do not work.</exception>
    public static IDiskFile TakePortably(IFileSystem files, string directory)
    {
        string path = Path.Combine(directory, Name);
        IDiskFile file;
        try
        {
            file = files.Open(path, FileMode.OpenOrCreate, FileShare.None);
        }
        catch (UnauthorizedAccessException e)
        {
            throw NoPermission(directory, e);
        }
        catch (IOException e)
        {
            throw new StorageOpenException(Taken(directory, path, $"{e.Message} Is another node running on it?"), e);
        }

        try
        {
            files.Open(path, FileMode.Open, FileShare.None).Dispose();
        }
        catch (IOException)
        {
            // The refusal shows that the lock works.
            return file;
        }

        file.Dispose();
        throw new StorageOpenException(
            $"Cannot lock {path}: file locks have no effect, so two nodes could write to one directory. "
            + "Use a directory on a local disk, and unset DOTNET_SYSTEM_IO_DISABLEFILELOCKING.");
    }

    /// <summary>Shares the lock, so that no node starts meanwhile; <c>null</c> when there is no file, which is not created.</summary>
    /// <exception cref="StorageOpenException">A node runs on the directory, or access is denied.</exception>
    public static SafeFileHandle? Share(string directory)
    {
        string path = Path.Combine(directory, Name);
        try
        {
            SafeFileHandle file = File.OpenHandle(path, FileMode.Open, FileAccess.Read, FileShare.Read);
            bool isShared = !OperatingSystem.IsLinux() || FileLock.TryShare(file, path);
            return isShared ? file : throw new StorageOpenException(InUse(directory, path));
        }
        catch (FileNotFoundException)
        {
            return null;
        }
        catch (UnauthorizedAccessException e)
        {
            throw new StorageOpenException($"No permission to read {path}. Run as the same user as the node.", e);
        }
        catch (IOException e) when (e is not StorageOpenException)
        {
            throw new StorageOpenException(InUse(directory, path), e);
        }
    }

    private static StorageOpenException NoPermission(string directory, Exception cause)
        => new($"No permission to use the storage directory {directory}. Make it writable for this user.", cause);

    private static string Taken(string directory, string path, string otherwise)
        => $"Cannot lock the storage directory {directory}: {(FindHolder(path) is string holder ? $"{holder} has it open." : otherwise)}";

    private static string InUse(string directory, string path)
        => $"{directory} is in use by {FindHolder(path) ?? "another process"}: stop the node, then try again.";

    /// <summary>Names a process that has a file open; <c>null</c> when none can be seen, as with those of other users.</summary>
    private static string? FindHolder(string path)
    {
        foreach (string process in OperatingSystem.IsLinux() && Directory.Exists("/proc") ? Directory.EnumerateDirectories("/proc") : [])
        {
            if (int.TryParse(Path.GetFileName(process), NumberStyles.None, CultureInfo.InvariantCulture, out int pid) && HasOpen(process, path))
            {
                return $"process {pid.ToString(CultureInfo.InvariantCulture)} ({NameOf(process)})";
            }
        }

        return null;
    }

    private static bool HasOpen(string process, string path)
    {
        try
        {
            return Directory.EnumerateFiles(Path.Combine(process, "fd")).Any(descriptor => TargetOf(descriptor) == path);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // Not ours to look into, or gone meanwhile.
            return false;
        }
    }

    private static string? TargetOf(string descriptor)
    {
        try
        {
            return File.ResolveLinkTarget(descriptor, false)?.FullName;
        }
        catch (IOException)
        {
            // Closed meanwhile, as happens all the time in a busy process; the others still count.
            return null;
        }
    }

    private static string NameOf(string process)
    {
        try
        {
            return File.ReadAllText(Path.Combine(process, "comm")).Trim();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return "ended meanwhile";
        }
    }
}
