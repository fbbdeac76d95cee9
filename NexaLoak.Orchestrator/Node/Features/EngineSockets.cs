using System.ComponentModel;
using System.Globalization;
using System.Net;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace NexaLoak.Orchestrator.Features;

/// <summary>The open TCP connections of the engine's process. Who has started a process may borrow its sockets, and end the connection for both.</summary>
internal static partial class EngineSockets
{
    private const string Listening = "0A";
    private const int LocalField = 1;
    private const int RemoteField = 2;
    private const int StateField = 3;
    private const int InodeField = 9;

    // Linux has the same numbers for them on all processors of the last years.
    private const nint OpenProcess = 434;
    private const nint BorrowHandle = 438;
    private const int Both = 2;
    private const int IsClosed = 9;

    /// <summary>The connections in a process's network namespace, also half-closed ones: a download continues on those.</summary>
    public static IReadOnlyList<EngineSocket> Read(int pid)
    {
        var open = new List<EngineSocket>();
        foreach (string table in (string[])["tcp", "tcp6"])
        {
            string file = $"/proc/{pid}/net/{table}";
            foreach (string line in File.Exists(file) ? File.ReadLines(file).Skip(1) : [])
            {
                string[] fields = line.Split(' ', StringSplitOptions.RemoveEmptyEntries);
                if (fields[StateField] != Listening && ulong.Parse(fields[InodeField], CultureInfo.InvariantCulture) is > 0 and var inode)
                {
                    open.Add(new EngineSocket(inode, Parse(fields[LocalField]).Port, Parse(fields[RemoteField])));
                }
            }
        }

        return open;
    }

    /// <summary>Ends connections.</summary>
    /// <param name="pid">The process.</param>
    /// <param name="sockets">The numbers of their sockets.</param>
    /// <returns>How many were ended.</returns>
    /// <exception cref="Win32Exception">The system does not let this process do it.</exception>
    public static int Break(int pid, IReadOnlySet<ulong> sockets)
    {
        int count = 0;
        using SafeFileHandle process = Open(SystemCall(OpenProcess, pid, 0, 0));
        foreach (FileInfo handle in new DirectoryInfo($"/proc/{pid}/fd").EnumerateFiles())
        {
            // "socket:[12345]"
            if (handle.LinkTarget is { } target && target.StartsWith("socket:[", StringComparison.Ordinal)
                && sockets.Contains(ulong.Parse(target.AsSpan()["socket:[".Length..^1], CultureInfo.InvariantCulture)))
            {
                nint borrowed = SystemCall(BorrowHandle, process.DangerousGetHandle(), int.Parse(handle.Name, CultureInfo.InvariantCulture), 0);
                if (borrowed < 0 && Marshal.GetLastPInvokeError() == IsClosed)
                {
                    continue;
                }

                using SafeFileHandle socket = Open(borrowed);
                count += Shutdown(socket, Both) == 0 ? 1 : 0;
            }
        }

        return count;
    }

    private static SafeFileHandle Open(nint handle) => handle >= 0 ? new SafeFileHandle(handle, ownsHandle: true) : throw new Win32Exception(Marshal.GetLastPInvokeError());

    // Groups of four bytes in the order of the machine, and the port in that of the network.
    private static IPEndPoint Parse(string text)
    {
        string[] parts = text.Split(':');
        byte[] bytes = Convert.FromHexString(parts[0]);
        for (int group = 0; BitConverter.IsLittleEndian && group < bytes.Length; group += sizeof(int))
        {
            Array.Reverse(bytes, group, sizeof(int));
        }

        var address = new IPAddress(bytes);
        return new IPEndPoint(address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address, int.Parse(parts[1], NumberStyles.HexNumber, CultureInfo.InvariantCulture));
    }

    [LibraryImport("libc", EntryPoint = "syscall", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial nint SystemCall(nint number, nint first, nint second, nint third);

    [LibraryImport("libc", EntryPoint = "shutdown", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int Shutdown(SafeFileHandle socket, int how);
}
