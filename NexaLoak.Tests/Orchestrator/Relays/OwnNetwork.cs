using System.ComponentModel;
using System.Runtime.InteropServices;
using NexaLoak.Orchestrator.Processes;

namespace NexaLoak.Tests.Orchestrator.Relays;

/// <summary>A network that programs may change as they like: it ends with them. Only root makes one.</summary>
internal static class OwnNetwork
{
    private const int NetworkNamespace = 0x40000000;

    /// <summary>A launcher whose programs are there: threads begin where the one is that starts them.</summary>
    public static ChildLauncher Enter()
    {
        ChildLauncher? launcher = null;
        int error = 0;
        var thread = new Thread(() =>
        {
            error = Unshare(NetworkNamespace) == 0 ? 0 : Marshal.GetLastPInvokeError();
            launcher = error == 0 ? new ChildLauncher() : null;
        });
        thread.Start();
        thread.Join();
        return launcher ?? throw new Win32Exception(error);
    }

    [DllImport("libc", EntryPoint = "unshare", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int Unshare(int kinds);
}
