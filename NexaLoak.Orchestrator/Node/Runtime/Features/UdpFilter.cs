using System.Buffers.Binary;
using System.ComponentModel;
using System.Net;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace NexaLoak.Orchestrator.Features;

/// <summary>Makes a UDP socket drop the packets of some sources, with a classic BPF program. That needs no privileges.</summary>
internal static partial class UdpFilter
{
    /// <summary>How many sources fit into the memory that older kernels allow for a socket's options.</summary>
    public const int MaxSources = 1_000;

    // From asm/socket.h and linux/filter.h.
    private const int SocketLevel = 1;
    private const int AttachFilter = 26;
    private const uint IpHeader = 0xFFF00000;

    // A source's key is its port mixed with the last four bytes of its address. A key without the sign bit takes half the memory.
    private const int PortShift = 15;
    private const uint KeyMask = int.MaxValue;

    private enum Op : ushort
    {
        Jump = 0x05,
        Return = 0x06,
        CopyToX = 0x07,
        JumpIfEqual = 0x15,
        LoadWord = 0x20,
        LoadHalf = 0x28,
        LoadByte = 0x30,
        JumpIfSet = 0x45,
        And = 0x54,
        ShiftLeft = 0x64,
        XorX = 0xAC,
    }

    /// <summary>Replaces the socket's filter. Port 0 stands for all ports of an address.</summary>
    /// <exception cref="Win32Exception">The kernel refuses it.</exception>
    public static unsafe void Set(SafeFileHandle socket, IEnumerable<IPEndPoint> sources)
    {
        ILookup<bool, IPEndPoint> hasPort = sources.ToLookup(source => source.Port > 0);
        List<ulong> program =
        [
            Encode(Op.LoadHalf, 0), // the source port
            Encode(Op.ShiftLeft, PortShift),
            Encode(Op.CopyToX, 0),
            Encode(Op.LoadByte, IpHeader),
            Encode(Op.JumpIfSet, 0x20, skip: 2), // IP version 6
            Encode(Op.LoadWord, IpHeader + 12), // the IPv4 source
            Encode(Op.Jump, 1),
            Encode(Op.LoadWord, IpHeader + 20), // the end of the IPv6 source
            Encode(Op.And, KeyMask),
            .. DropAny(hasPort[false]),
            Encode(Op.XorX, 0),
            .. DropAny(hasPort[true]),
            Encode(Op.Return, uint.MaxValue),
        ];
        fixed (ulong* first = CollectionsMarshal.AsSpan(program))
        {
            if (SetOption(socket, SocketLevel, AttachFilter, [program.Count, (nint)first], 2 * nint.Size) != 0)
            {
                throw new Win32Exception(Marshal.GetLastPInvokeError());
            }
        }
    }

    // A conditional jump skips at most 255 instructions, so each group has its own "drop".
    private static IEnumerable<ulong> DropAny(IEnumerable<IPEndPoint> sources) =>
        sources
            .Chunk(byte.MaxValue)
            .SelectMany(group =>
                group
                    .Select((source, i) => Encode(Op.JumpIfEqual, KeyOf(source), (byte)(group.Length - i)))
                    .Concat([Encode(Op.Jump, 1), Encode(Op.Return, 0)])
            );

    // struct sock_filter on a little-endian machine.
    private static ulong Encode(Op op, uint operand, byte skip = 0) => (ulong)op | ((ulong)skip << 16) | ((ulong)operand << 32);

    private static uint KeyOf(IPEndPoint source) =>
        (BinaryPrimitives.ReadUInt32BigEndian(source.Address.GetAddressBytes().AsSpan(^4)) ^ ((uint)source.Port << PortShift)) & KeyMask;

    [LibraryImport("libc", EntryPoint = "setsockopt", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int SetOption(SafeFileHandle socket, int level, int name, ReadOnlySpan<nint> value, int length);
}
