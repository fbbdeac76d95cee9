using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using Microsoft.Win32.SafeHandles;

namespace Raft.Storage.Faster.Disk;

/// <summary>flock(2), which .NET uses too, with a result that is looked at. Closing the file gives the lock back.</summary>
[SupportedOSPlatform("linux")]
internal static partial class FileLock
{
    private const int Shared = 1; // LOCK_SH of Linux
    private const int Exclusive = 2; // LOCK_EX
    private const int AtOnce = 4; // LOCK_NB
    private const int Interrupted = 4; // EINTR
    private const int WouldBlock = 11; // EWOULDBLOCK

    /// <summary>Takes a file for this handle alone. False when another one has it; the file is closed then.</summary>
    /// <exception cref="StorageOpenException">The file system has no such locks.</exception>
    public static bool TryTake(SafeFileHandle file, string path) => Try(file, Exclusive, path);

    /// <summary>Shares a file with others that share it. False when somebody has it alone; the file is closed then.</summary>
    /// <exception cref="StorageOpenException">The file system has no such locks.</exception>
    public static bool TryShare(SafeFileHandle file, string path) => Try(file, Shared, path);

    private static bool Try(SafeFileHandle file, int kind, string path)
    {
        int error;
        do
        {
            error = FLock(file, kind | AtOnce) == 0 ? 0 : Marshal.GetLastPInvokeError();
        }
        while (error == Interrupted);

        if (error != 0)
        {
            file.Dispose();
        }

        return error is 0 or WouldBlock
            ? error == 0
            : throw new StorageOpenException(
                $"Cannot lock {path}: {Marshal.GetPInvokeErrorMessage(error)}. Without locks two nodes could write to one directory. "
                + "Use a directory on a local disk, or mount this file system with locks (flock).");
    }

    [LibraryImport("libc", EntryPoint = "flock", SetLastError = true)]
    private static partial int FLock(SafeFileHandle file, int operation);
}
