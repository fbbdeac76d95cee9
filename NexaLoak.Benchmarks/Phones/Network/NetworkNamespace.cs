using System.Net;
using System.Net.Sockets;
using Microsoft.Win32.SafeHandles;

namespace NexaLoak.Benchmarks.Phones.Network;

/// <summary>The network namespace of a process.</summary>
internal sealed record NetworkNamespace(int Pid)
{
    private const int Kind = 0x40000000;

    private string Path => $"/proc/{Pid}/ns/net";

    /// <summary>Runs a shell script there, which sees this machine's files and processes, and returns its output.</summary>
    public async Task<string> RunAsync(string script) =>
        (await CommandResult.OfAsync("nsenter", $"--net={Path}", "sh", "-ec", script)).Require();

    /// <summary>Opens a socket or a device, which belongs to that namespace from then on.</summary>
    public T Open<T>(Func<T> open)
    {
        using SafeFileHandle own = File.OpenHandle("/proc/thread-self/ns/net");
        using SafeFileHandle other = File.OpenHandle(Path);
        Libc.Check(Libc.SetNamespace(other, Kind));
        try
        {
            return open();
        }
        finally
        {
            Libc.Check(Libc.SetNamespace(own, Kind));
        }
    }

    public Socket Bind(EndPoint local, SocketType type)
    {
        Socket socket = Open(() => new Socket(local.AddressFamily, type, type == SocketType.Stream ? ProtocolType.Tcp : ProtocolType.Udp));
        socket.Bind(local);
        return socket;
    }
}
