using System.Buffers.Binary;
using System.ComponentModel;
using System.Net;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;
using NexaLoak.Orchestrator.Processes;

namespace NexaLoak.Orchestrator.Features;

/// <summary>Asks Linux for the connections of one port, by netlink's <c>sock_diag</c>: what <c>ss</c> shows, without a process and for thousands at once.</summary>
internal static partial class TcpTable
{
    private const int NetlinkFamily = 16;
    private const int RawCloseOnExec = 3 | 0x80000;
    private const int SocketDiagnostics = 4;
    private const ushort ByFamily = 20;
    private const ushort RequestAll = 0x301;
    private const ushort Done = 3;
    private const ushort Failure = 2;

    // inet_diag_req_v2, inet_diag_msg and the parts of tcp_info that matter, as in linux/inet_diag.h and linux/tcp.h.
    private const int HeaderBytes = 16;
    private const int RequestBytes = 56;
    private const int MessageBytes = 72;
    private const byte WithTcpInfo = 1 << 1;
    private const ushort TcpInfo = 2;
    private const int Established = 1;
    private const int SynReceived = 3;
    private const int TimeWait = 6;
    private const int Listening = 10;
    private const int ConnectedStates = 0xFFE & ~((1 << TimeWait) | (1 << Listening));
    private const int LocalPortAt = 4;
    private const int SendQueueAt = 60;
    private const int InodeAt = 68;
    private const int BackoffAt = 4;
    private const int UnackedAt = 24;
    private const int LastAckReceivedAt = 56;
    private const int BytesAckedAt = 120;

    // The kernel sends a dump in parts of at most this size.
    private const int BufferBytes = 32 << 10;

    /// <summary>The connections that users have to a port of this server; with 0, to any port.</summary>
    /// <exception cref="Win32Exception">The kernel does not tell.</exception>
    public static List<TcpConnection> Read(int port)
    {
        var connections = new List<TcpConnection>();
        Dump((1 << Established) | (1 << SynReceived), port, message => connections.Add(Read(message)));
        return connections;
    }

    /// <summary>The connections that any process has open, also half-closed ones.</summary>
    /// <param name="hasClients">The local ports whose peers matter. The other sockets get the peer 0.0.0.0:0.</param>
    /// <exception cref="Win32Exception">The kernel does not tell.</exception>
    public static List<EngineSocket> ReadOpen(Func<int, bool> hasClients)
    {
        var open = new List<EngineSocket>();
        var unnamed = new TcpConnection(new IPEndPoint(IPAddress.Any, 0));
        Dump(ConnectedStates, port: 0, message =>
        {
            if (BinaryPrimitives.ReadUInt32LittleEndian(message[InodeAt..]) is > 0 and var inode)
            {
                int port = BinaryPrimitives.ReadUInt16BigEndian(message[LocalPortAt..]);
                TcpConnection connection = hasClients(port) ? Read(message) : unnamed;
                open.Add(new EngineSocket(inode, port, connection.Remote) { SilentMs = connection.SilentMs });
            }
        });
        return open;
    }

    /// <summary>The connections that <see cref="TcpConnection.LooksFrozen"/>, also those that their clients have given up.</summary>
    /// <param name="hasClients">The local ports that matter.</param>
    /// <exception cref="Win32Exception">The kernel does not tell.</exception>
    public static List<TcpConnection> ReadFrozen(Func<int, bool> hasClients)
    {
        var frozen = new List<TcpConnection>();
        Dump(ConnectedStates, port: 0, message =>
        {
            if (BinaryPrimitives.ReadUInt32LittleEndian(message[SendQueueAt..]) > 0
                && Read(message) is { LooksFrozen: true } connection
                && hasClients(BinaryPrimitives.ReadUInt16BigEndian(message[LocalPortAt..])))
            {
                frozen.Add(connection);
            }
        });
        return frozen;
    }

    private static void Dump(int states, int port, Action<ReadOnlySpan<byte>> add)
    {
        using var socket = new SafeFileHandle(Socket(NetlinkFamily, RawCloseOnExec, SocketDiagnostics), ownsHandle: true);
        Check(socket.IsInvalid ? -1 : 0);
        byte[] buffer = new byte[BufferBytes];

        // A service that listens on all addresses has its IPv4 users as IPv6 connections.
        foreach (AddressFamily family in (ReadOnlySpan<AddressFamily>)[AddressFamily.InterNetwork, AddressFamily.InterNetworkV6])
        {
            byte[] request = Request((byte)(family == AddressFamily.InterNetwork ? 2 : 10), states, port);
            Check(Send(socket, request, request.Length, 0));
            while (Take(buffer.AsSpan(0, (int)Check(Receive(socket, buffer, buffer.Length, 0))), add))
            {
                // The next part of the answer.
            }
        }
    }

    private static byte[] Request(byte family, int states, int port)
    {
        byte[] request = new byte[HeaderBytes + RequestBytes];
        BinaryPrimitives.WriteInt32LittleEndian(request, request.Length);
        BinaryPrimitives.WriteUInt16LittleEndian(request.AsSpan(4), ByFamily);
        BinaryPrimitives.WriteUInt16LittleEndian(request.AsSpan(6), RequestAll);
        Span<byte> body = request.AsSpan(HeaderBytes);
        (body[0], body[1], body[2]) = (family, (byte)ProtocolType.Tcp, WithTcpInfo);
        BinaryPrimitives.WriteInt32LittleEndian(body[4..], states);
        BinaryPrimitives.WriteUInt16BigEndian(body[8..], (ushort)port);
        return request;
    }

    /// <returns>Whether there is more to come.</returns>
    private static bool Take(ReadOnlySpan<byte> answer, Action<ReadOnlySpan<byte>> add)
    {
        while (answer.Length >= HeaderBytes)
        {
            int length = BinaryPrimitives.ReadInt32LittleEndian(answer);
            ushort type = BinaryPrimitives.ReadUInt16LittleEndian(answer[4..]);
            if (type == Done && BinaryPrimitives.ReadInt32LittleEndian(answer[HeaderBytes..]) >= 0)
            {
                return false;
            }

            // A kernel without the module tcp_diag reports that in the last message.
            if (type is Done or Failure)
            {
                throw new Win32Exception(-BinaryPrimitives.ReadInt32LittleEndian(answer[HeaderBytes..]));
            }

            if (length < HeaderBytes + MessageBytes || length > answer.Length)
            {
                throw new InvalidDataException("The kernel's TCP connection table can't be read.");
            }

            add(answer[HeaderBytes..length]);
            answer = answer[Math.Min(answer.Length, Align(length))..];
        }

        return true;
    }

    private static TcpConnection Read(ReadOnlySpan<byte> message)
    {
        bool isIPv4 = message[0] == 2;
        ReadOnlySpan<byte> address = message.Slice(24, isIPv4 ? 4 : 16);
        ReadOnlySpan<byte> mapped = [0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0xFF, 0xFF];
        address = address.StartsWith(mapped) ? address[mapped.Length..] : address;
        var remote = new IPEndPoint(new IPAddress(address), BinaryPrimitives.ReadUInt16BigEndian(message[6..]));
        ReadOnlySpan<byte> info = Find(message[MessageBytes..], TcpInfo);
        return message[1] == SynReceived || info.Length < BytesAckedAt + sizeof(ulong)
            ? new TcpConnection(remote) { IsHalfOpen = message[1] == SynReceived }
            : new TcpConnection(remote)
            {
                Inode = BinaryPrimitives.ReadUInt32LittleEndian(message[InodeAt..]),
                Backoff = info[BackoffAt],
                Unconfirmed = BinaryPrimitives.ReadUInt32LittleEndian(info[UnackedAt..]),
                SilentMs = BinaryPrimitives.ReadUInt32LittleEndian(info[LastAckReceivedAt..]),
                Confirmed = BinaryPrimitives.ReadUInt64LittleEndian(info[BytesAckedAt..]),
                Queued = BinaryPrimitives.ReadUInt32LittleEndian(message[SendQueueAt..]),
            };
    }

    private static ReadOnlySpan<byte> Find(ReadOnlySpan<byte> attributes, ushort wanted)
    {
        const int AttributeHeader = 4;
        while (attributes.Length >= AttributeHeader)
        {
            int length = BinaryPrimitives.ReadUInt16LittleEndian(attributes);
            if (length < AttributeHeader || length > attributes.Length)
            {
                break;
            }

            if (BinaryPrimitives.ReadUInt16LittleEndian(attributes[2..]) == wanted)
            {
                return attributes[AttributeHeader..length];
            }

            attributes = attributes[Math.Min(attributes.Length, Align(length))..];
        }

        return [];
    }

    private static int Align(int length) => (length + 3) & ~3;

    private static nint Check(nint result) => result >= 0 ? result : throw new Win32Exception(Marshal.GetLastPInvokeError());

    [LibraryImport("libc", EntryPoint = "socket", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int Socket(int family, int type, int protocol);

    [LibraryImport("libc", EntryPoint = "send", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial nint Send(SafeFileHandle socket, ReadOnlySpan<byte> bytes, nint length, int flags);

    [LibraryImport("libc", EntryPoint = "recv", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial nint Receive(SafeFileHandle socket, Span<byte> bytes, nint length, int flags);
}
