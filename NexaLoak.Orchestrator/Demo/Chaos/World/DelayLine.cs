using System.ComponentModel;
using System.Runtime.InteropServices;
using System.Text;
using System.Threading.Channels;
using Microsoft.Win32.SafeHandles;

namespace NexaLoak.Orchestrator.Demo.Chaos.World;

/// <summary>A TUN device that returns each packet after a delay. Unlike netem, it needs no optional kernel module.</summary>
internal static partial class DelayLine
{
    private const nuint TunSetIff = 0x400454CA;
    private const int RequestBytes = 40;
    private const int FlagsOffset = 16;
    private const short TunWithoutHeader = 0x1001;

    /// <summary>Creates the device at once. The task ends when the device is deleted.</summary>
    public static Task RunAsync(string device, TimeSpan delay)
    {
        var tun = new FileStream("/dev/net/tun", FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite, bufferSize: 0);
        byte[] request = new byte[RequestBytes];
        Encoding.ASCII.GetBytes(device, request);
        BitConverter.TryWriteBytes(request.AsSpan(FlagsOffset), TunWithoutHeader);
        return Control(tun.SafeFileHandle, TunSetIff, request) == 0
            ? ForwardAsync(tun, delay)
            : throw new DemoException($"The TUN device {device} cannot be created: {new Win32Exception().Message}.");
    }

    private static async Task ForwardAsync(FileStream tun, TimeSpan delay)
    {
        var packets = Channel.CreateUnbounded<(Task Due, byte[] Bytes)>();
        new Thread(Read) { IsBackground = true }.Start();
        try
        {
            await foreach ((Task due, byte[] bytes) in packets.Reader.ReadAllAsync())
            {
                await due;
                tun.Write(bytes);
            }
        }
        catch (IOException)
        {
            // The device is deleted, and its last packets are lost.
        }

        await tun.DisposeAsync();

        void Read()
        {
            byte[] buffer = new byte[ushort.MaxValue];
            try
            {
                while (tun.Read(buffer) is > 0 and var length)
                {
                    packets.Writer.TryWrite((Task.Delay(delay), buffer[..length]));
                }
            }
            catch (Exception error) when (error is IOException or ObjectDisposedException)
            {
                // The device is deleted.
            }

            packets.Writer.Complete();
        }
    }

    [LibraryImport("libc", EntryPoint = "ioctl", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int Control(SafeFileHandle file, nuint command, [In, Out] byte[] request);
}
