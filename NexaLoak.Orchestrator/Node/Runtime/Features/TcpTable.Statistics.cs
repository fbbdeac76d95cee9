using System.Buffers.Binary;
using System.ComponentModel;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace NexaLoak.Orchestrator.Features;

// The counters of open connections, and the final ones of those that close between two readings.
internal static partial class TcpTable
{
    private const int CookieAt = 44;
    private const int TotalRetransmitsAt = 100;
    private const int MinRttAt = 148;
    private const int DataSegmentsOutAt = 156;
    private const int BusyTimeAt = 168;
    private const int ReceiveWindowLimitedAt = 176;
    private const int DuplicatesAt = 216;

    // SKNLGRP_INET_TCP_DESTROY and SKNLGRP_INET6_TCP_DESTROY, which need no privilege.
    private const byte CloseGroups = 0b101;
    private const int DoNotWait = 0x40;
    private const int WouldBlock = 11;
    private const int Overflowed = 105;
    private const int MaxClosedPerReading = 2_000;

    /// <summary>Makes the kernel queue the counters of closing connections. It drops those that exceed the socket's buffer.</summary>
    /// <exception cref="Win32Exception">The kernel refuses.</exception>
    public static SafeFileHandle WatchClosing()
    {
        var socket = new SafeFileHandle(Socket(NetlinkFamily, RawCloseOnExec, SocketDiagnostics), ownsHandle: true);
        ReadOnlySpan<byte> address = [NetlinkFamily, 0, 0, 0, 0, 0, 0, 0, CloseGroups, 0, 0, 0];
        if (socket.IsInvalid || Bind(socket, address, address.Length) < 0)
        {
            var error = new Win32Exception(Marshal.GetLastPInvokeError());
            socket.Dispose();
            throw error;
        }

        return socket;
    }

    /// <summary>The open connections of a local port, and then those that have closed since the last call.</summary>
    /// <param name="port">The port.</param>
    /// <param name="closing">From <see cref="WatchClosing"/>.</param>
    /// <exception cref="Win32Exception">The kernel refuses.</exception>
    public static List<TcpStatistics> ReadStatistics(int port, SafeFileHandle closing)
    {
        List<TcpStatistics> all = [];
        Action<ReadOnlySpan<byte>> add = message => AddStatistics(all, message, port);
        Dump(ConnectedStates, port, add);
        Span<byte> buffer = stackalloc byte[4 << 10];
        for (int count = 0; count < MaxClosedPerReading; count++)
        {
            nint length = Receive(closing, buffer, buffer.Length, DoNotWait);
            int error = length < 0 ? Marshal.GetLastPInvokeError() : 0;
            if (error == WouldBlock)
            {
                break;
            }

            if (error != Overflowed)
            {
                Take(buffer[..(int)Check(length)], add);
            }
        }

        return all;
    }

    private static void AddStatistics(List<TcpStatistics> all, ReadOnlySpan<byte> message, int port)
    {
        ReadOnlySpan<byte> info = Find(message[MessageBytes..], TcpInfo);
        if (
            BinaryPrimitives.ReadUInt16BigEndian(message[LocalPortAt..]) != port
            || info.Length < DuplicatesAt + sizeof(uint)
            || UInt32At(info, MinRttAt) == uint.MaxValue
        )
        {
            return;
        }

        all.Add(
            new TcpStatistics((ulong)Int64At(message, CookieAt), Read(message).Remote.Address)
            {
                MinRttMs = UInt32At(info, MinRttAt) / 1e3,
                Packets = UInt32At(info, DataSegmentsOutAt),
                Lost = UInt32At(info, TotalRetransmitsAt) - UInt32At(info, DuplicatesAt),
                Acknowledged = Int64At(info, BytesAckedAt),
                BusyMs = (Int64At(info, BusyTimeAt) - Int64At(info, ReceiveWindowLimitedAt)) / 1e3,
                Queued = UInt32At(message, SendQueueAt),
            }
        );
    }

    private static long UInt32At(ReadOnlySpan<byte> bytes, int offset) => BinaryPrimitives.ReadUInt32LittleEndian(bytes[offset..]);

    private static long Int64At(ReadOnlySpan<byte> bytes, int offset) => BinaryPrimitives.ReadInt64LittleEndian(bytes[offset..]);

    [LibraryImport("libc", EntryPoint = "bind", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int Bind(SafeFileHandle socket, ReadOnlySpan<byte> address, int length);
}
