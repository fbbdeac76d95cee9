using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace NexaLoak.Orchestrator.Configuration;

/// <summary>Calls fsync(2) and checks its result. <see cref="FileStream.Flush(bool)"/> returns normally when fsync fails.</summary>
internal static partial class DiskSync
{
    private const int ReadOnlyCloseOnExec = 0x80000; // O_RDONLY | O_CLOEXEC
    private const int AccessDenied = 13; // EACCES
    private const int NotSupported = 22; // EINVAL

    /// <summary>Makes everything written to a file durable.</summary>
    /// <exception cref="IOException">The data may not be on the disk.</exception>
    public static void SyncFile(FileStream file)
    {
        file.Flush(flushToDisk: !OperatingSystem.IsLinux());
        if (OperatingSystem.IsLinux() && FSync(file.SafeFileHandle) != 0)
        {
            throw Failure(file.Name, Marshal.GetLastPInvokeError());
        }
    }

    /// <summary>Makes the name of a new or renamed file durable, if its directory is readable and the file system can sync it.</summary>
    /// <exception cref="IOException">The name may not be on the disk.</exception>
    public static void SyncDirectoryOf(string file)
    {
        if (!OperatingSystem.IsLinux())
        {
            return;
        }

        string path = Path.GetDirectoryName(Path.GetFullPath(file))!;
        int descriptor = Open(path, ReadOnlyCloseOnExec);
        int error = descriptor < 0 ? Marshal.GetLastPInvokeError() : 0;
        if (descriptor >= 0)
        {
            using var directory = new SafeFileHandle(descriptor, ownsHandle: true);
            error = FSync(directory) != 0 ? Marshal.GetLastPInvokeError() : 0;
        }

        if (error is not (0 or AccessDenied or NotSupported))
        {
            throw Failure(path, error);
        }
    }

    private static IOException Failure(string path, int error) =>
        new($"Failed to sync {path} to disk: {Marshal.GetPInvokeErrorMessage(error)}.", error);

    [LibraryImport("libc", EntryPoint = "fsync", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int FSync(SafeFileHandle file);

    [LibraryImport("libc", EntryPoint = "open", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int Open(string path, int flags);
}
