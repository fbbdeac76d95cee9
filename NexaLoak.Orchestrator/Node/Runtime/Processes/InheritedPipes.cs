using System.ComponentModel;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace NexaLoak.Orchestrator.Processes;

/// <summary>Lets a child process keep a pipe open after this process has ended.</summary>
internal static partial class InheritedPipes
{
    /// <summary>A second handle of a pipe. Every process that starts before it is disposed inherits it.</summary>
    /// <exception cref="Win32Exception">The system has refused.</exception>
    public static SafeHandle Share(SafeHandle pipe) =>
        Duplicate((int)pipe.DangerousGetHandle()) is >= 0 and var copy
            ? new SafeFileHandle(copy, ownsHandle: true)
            : throw new Win32Exception(Marshal.GetLastPInvokeError());

    [LibraryImport("libc", EntryPoint = "dup", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int Duplicate(int descriptor);
}
