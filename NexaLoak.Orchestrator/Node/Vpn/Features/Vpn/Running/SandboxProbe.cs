using System.Net;
using System.Net.Sockets;

namespace NexaLoak.Orchestrator.Features.Vpn.Running;

/// <summary>Tries what the engine and HAProxy need from their sandbox, without touching their ports or files.</summary>
internal static class SandboxProbe
{
    private const int LastPrivilegedPort = 1023;

    /// <param name="port">A loopback port on which a process outside the sandbox listens.</param>
    /// <param name="directories">Where the programs create Unix sockets.</param>
    /// <exception cref="OperatorException">The sandbox forbids something.</exception>
    public static void Run(int port, IEnumerable<string> directories)
    {
        Require("listen on a port below 1024", AddressFamily.InterNetwork, ListenOnPrivilegedPort);
        Require("reach the server's network", AddressFamily.InterNetwork, socket => socket.Connect(IPAddress.Loopback, port));
        foreach (string directory in directories)
        {
            // Closing the socket deletes its file.
            var path = new UnixDomainSocketEndPoint(Path.Combine(directory, $"probe-{Guid.NewGuid():N}.sock"));
            Require($"create a socket in {directory}", AddressFamily.Unix, socket => socket.Bind(path));
        }
    }

    private static void ListenOnPrivilegedPort(Socket socket)
    {
        try
        {
            socket.Bind(new IPEndPoint(IPAddress.Loopback, LastPrivilegedPort));
            socket.Listen();
        }
        catch (SocketException error) when (error.SocketErrorCode is SocketError.AddressAlreadyInUse)
        {
            // Linux checks the permission first.
        }
    }

    private static void Require(string ability, AddressFamily family, Action<Socket> attempt)
    {
        try
        {
            using var socket = new Socket(family, SocketType.Stream, ProtocolType.Unspecified);
            attempt(socket);
        }
        catch (SocketException error)
        {
            throw new OperatorException($"it cannot {ability} ({error.Message}).", error);
        }
    }
}
