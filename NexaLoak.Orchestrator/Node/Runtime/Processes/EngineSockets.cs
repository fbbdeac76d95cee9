using System.Buffers.Binary;
using System.ComponentModel;
using System.Globalization;
using System.Net;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace NexaLoak.Orchestrator.Processes;

/// <summary>The open sockets of the engine's process. Who has started a process may borrow its sockets, and end the connection for both.</summary>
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
    private const ushort Ipv4Family = 2;
    private const ushort Ipv6Family = 10;

    /// <summary>The connections in a process's network namespace, also half-closed ones: a download continues on those.</summary>
    /// <param name="pid">The process.</param>
    /// <param name="protocol"><c>tcp</c> or <c>udp</c>.</param>
    public static IReadOnlyList<EngineSocket> Read(int pid, string protocol = "tcp")
    {
        var open = new List<EngineSocket>();
        foreach (string table in (string[])[protocol, $"{protocol}6"])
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
    public static int Break(int pid, IReadOnlySet<ulong> sockets) => Borrow(pid, sockets).Count(socket => Shutdown(socket, Both) == 0);

    /// <summary>Ends the connection to one peer, if there is one. It needs no socket table, which takes much longer to read.</summary>
    /// <exception cref="Win32Exception">The system does not let this process do it.</exception>
    public static bool Break(int pid, IPEndPoint peer) =>
        Borrow(pid, _ => true).Any(socket => peer.Equals(PeerOf(socket)) && Shutdown(socket, Both) == 0);

    /// <summary>The sockets with these numbers. Each handle is valid until the next one is taken.</summary>
    /// <exception cref="Win32Exception">The system does not let this process do it.</exception>
    public static IEnumerable<SafeFileHandle> Borrow(int pid, IReadOnlySet<ulong> sockets) => Borrow(pid, handle =>

        // "socket:[12345]"
        handle.LinkTarget is { } target && target.StartsWith("socket:[", StringComparison.Ordinal)
        && sockets.Contains(ulong.Parse(target.AsSpan()["socket:[".Length..^1], CultureInfo.InvariantCulture)));

    private static IEnumerable<SafeFileHandle> Borrow(int pid, Func<FileInfo, bool> isMeant)
    {
        using SafeFileHandle process = Open(SystemCall(OpenProcess, pid, 0, 0));
        foreach (FileInfo handle in new DirectoryInfo($"/proc/{pid}/fd").EnumerateFiles().Where(isMeant))
        {
            nint borrowed = SystemCall(BorrowHandle, process.DangerousGetHandle(), int.Parse(handle.Name, CultureInfo.InvariantCulture), 0);
            if (borrowed >= 0 || Marshal.GetLastPInvokeError() != IsClosed)
            {
                using SafeFileHandle socket = Open(borrowed);
                yield return socket;
            }
        }
    }

    // sockaddr_in and sockaddr_in6: the family, the port in network order, and the address.
    private static IPEndPoint? PeerOf(SafeFileHandle socket)
    {
        Span<byte> name = stackalloc byte[28];
        int length = name.Length;
        if (GetPeerName(socket, name, ref length) != 0 || BitConverter.ToUInt16(name) is not (Ipv4Family or Ipv6Family))
        {
            return null;
        }

        var address = new IPAddress(BitConverter.ToUInt16(name) == Ipv4Family ? name[4..8] : name[8..24]);
        return new IPEndPoint(address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address, BinaryPrimitives.ReadUInt16BigEndian(name[2..]));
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

    [LibraryImport("libc", EntryPoint = "getpeername")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int GetPeerName(SafeFileHandle socket, Span<byte> name, ref int length);

    [LibraryImport("libc", EntryPoint = "shutdown", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int Shutdown(SafeFileHandle socket, int how);
}
