using System.ComponentModel;
using System.Runtime.InteropServices;
using System.Text;
using Microsoft.Win32.SafeHandles;

namespace NexaLoak.Benchmarks.Phones.Network;

/// <summary>An interface whose IP packets this process reads and writes without blocking. Disposing it removes the interface.</summary>
internal sealed class TunDevice : IDisposable
{
    private const int ReadWriteNonBlockingCloseOnExec = 0x80802;
    private const nuint TunSetIff = 0x400454CA;
    private const int RequestBytes = 40;
    private const int FlagsOffset = 16;
    private const short TunWithoutHeader = 0x1001;
    private const short Readable = 1;
    private const int Interrupted = 4;
    private const int WouldBlock = 11;
    private const int Mtu = 1500;

    private readonly SafeFileHandle _file;
    private readonly byte[] _buffer = new byte[Mtu];

    public TunDevice(NetworkNamespace network, string name)
    {
        int file = network.Open(() => Libc.Check(Libc.Open([.. "/dev/net/tun\0"u8], ReadWriteNonBlockingCloseOnExec)));
        _file = new SafeFileHandle(file, ownsHandle: true);
        byte[] request = new byte[RequestBytes];
        Encoding.ASCII.GetBytes(name, request);
        BitConverter.TryWriteBytes(request.AsSpan(FlagsOffset), TunWithoutHeader);
        Libc.Check(Libc.Control(_file, TunSetIff, request));
    }

    /// <summary>Waits until one of the devices has a packet, or the time is up.</summary>
    public static void WaitForAny(TunDevice[] devices, int milliseconds)
    {
        Libc.PollEntry[] entries = Array.ConvertAll(devices, one => new Libc.PollEntry((int)one._file.DangerousGetHandle(), Readable));
        if (Libc.Poll(entries, (nuint)entries.Length, milliseconds) < 0 && Marshal.GetLastPInvokeError() != Interrupted)
        {
            throw new Win32Exception();
        }
    }

    /// <summary>The next packet that the namespace has sent, if any.</summary>
    public byte[]? Read()
    {
        int length = (int)Libc.Read(_file, _buffer, Mtu);
        return length < 0 && Marshal.GetLastPInvokeError() == WouldBlock ? null : _buffer[..Libc.Check(length)];
    }

    public void Write(byte[] packet) => Libc.Check((int)Libc.Write(_file, packet, packet.Length));

    public void Dispose() => _file.Dispose();
}
