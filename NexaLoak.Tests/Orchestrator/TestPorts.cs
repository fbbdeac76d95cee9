using System.Net;
using System.Net.Sockets;

namespace NexaLoak.Tests.Orchestrator;

/// <summary>Hands out ports in turn to all test processes of a user, because a port looks free until its server has started.</summary>
internal static class TestPorts
{
    // Above the apps' local ports. Below those of demos, health checks, relays and outgoing connections.
    private const int First = 11_000;
    private const int Count = 4_000;

    private static readonly string Name = $"nexaloak-test-ports-{Environment.UserName}";
    private static readonly Mutex Turn = new(initiallyOwned: false, $@"Global\{Name}");

    public static int Next() => Enumerable.Range(0, Count).Select(_ => First + (int)(Advance() % Count)).First(IsFree);

    /// <summary>Whether no address has the TCP port. Servers listen on many loopback addresses.</summary>
    public static bool IsFree(int port)
    {
        using var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
        try
        {
            socket.Bind(new IPEndPoint(Socket.OSSupportsIPv6 ? IPAddress.IPv6Any : IPAddress.Any, port));
            return true;
        }
        catch (SocketException error) when (error.SocketErrorCode is SocketError.AddressAlreadyInUse)
        {
            return false;
        }
    }

    private static uint Advance()
    {
        Turn.WaitOne();
        try
        {
            string path = Path.Combine(Path.GetTempPath(), Name);
            using FileStream file = File.Open(path, FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.ReadWrite);
            byte[] stored = new byte[sizeof(uint)];
            uint given = file.Read(stored) == stored.Length ? BitConverter.ToUInt32(stored) : 0;
            file.Position = 0;
            file.Write(BitConverter.GetBytes(given + 1));
            return given;
        }
        finally
        {
            Turn.ReleaseMutex();
        }
    }
}
