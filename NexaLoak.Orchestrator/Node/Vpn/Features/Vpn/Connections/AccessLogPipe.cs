using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace NexaLoak.Orchestrator.Features.Vpn.Connections;

/// <summary>
/// The pipe of an engine's standard output. The engine drops log lines when it is full, and their connections then have no known owner.
/// A wave of reconnections fills the default 64 KiB in about a second.
/// </summary>
internal static partial class AccessLogPipe
{
    // The value of fs.pipe-max-size on the fleet's servers. Only unread data takes memory.
    private const int Bytes = 512 << 10;
    private const int SetPipeSize = 1031;

    /// <summary>Asks for a larger buffer. The default stays if the system's limits forbid that.</summary>
    public static void Enlarge(int pid, ILogger logger)
    {
        try
        {
            using SafeFileHandle pipe = File.OpenHandle($"/proc/{pid}/fd/1", share: FileShare.ReadWrite);
            if (Fcntl(pipe, SetPipeSize, Bytes) < 0)
            {
                LogRefused(logger, Marshal.GetLastPInvokeErrorMessage(), Bytes);
            }
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            // The engine has exited, which its supervisor reports, or its descriptors are inaccessible, which a disconnect reports.
        }
    }

    [LoggerMessage(
        LogLevel.Warning,
        "Failed to enlarge the pipe of the VPN engine's access log: {Reason}. After a burst of connections, disabled users may stay "
            + "connected. Check that fs.pipe-max-size is at least {Bytes}, and that fs.pipe-user-pages-soft is not exceeded."
    )]
    private static partial void LogRefused(ILogger logger, string reason, int bytes);

    [LibraryImport("libc", EntryPoint = "fcntl", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int Fcntl(SafeFileHandle file, int command, int argument);
}
