using System.Buffers.Binary;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using System.Text;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core;

namespace NexaLoak.Orchestrator.Api.Operator;

/// <summary>
/// The door for commands that write: a Unix socket in the node's data folder that only root and the node's own user open. The kernel says who is at the other end.
/// </summary>
internal static partial class OperatorSocket
{
    private const string FileName = "operator.sock";

    // What an address of a Unix socket has room for, without the zero at its end.
    private const int LongestPath = 107;

    /// <summary>Where the node with the given data folder listens.</summary>
    public static string PathIn(string dataDirectory) => Path.Combine(dataDirectory, FileName);

    /// <summary>True when the system can name the socket. A node whose folder has a longer path runs without it.</summary>
    public static bool Fits(string path) => Encoding.UTF8.GetByteCount(path) <= LongestPath;

    /// <summary>Listens once the server starts.</summary>
    public static void ListenOperator(this KestrelServerOptions kestrel, string path) =>
        kestrel.ListenUnixSocket(path, listen => listen.Use(next => connection => ServeAsync(next, connection)));

    /// <summary>Removes what a run that was killed left there. Only for the process that holds the data folder.</summary>
    public static void Clear(string path) => File.Delete(path);

    /// <summary>Closes the socket's file to all but its owner, once it is there.</summary>
    public static void Close(string path)
    {
        if (!OperatingSystem.IsWindows() && File.Exists(path))
        {
            File.SetUnixFileMode(path, UnixFileMode.UserRead | UnixFileMode.UserWrite);
        }
    }

    /// <summary>True for a request that came in through the socket.</summary>
    public static bool IsOperator(HttpContext context) => context.Features.Get<OperatorConnection>() is not null;

    private static Task ServeAsync(ConnectionDelegate next, ConnectionContext connection)
    {
        if (connection.Features.Get<IConnectionSocketFeature>() is not { Socket: { } socket } || !IsTrusted(socket))
        {
            connection.Abort(new ConnectionAbortedException("Only root and the node's own user may use the operator socket."));
            return Task.CompletedTask;
        }

        connection.Features.Set(new OperatorConnection());
        return next(connection);
    }

    private static bool IsTrusted(Socket socket)
    {
        const int SocketLevel = 1;
        const int PeerCredentials = 17;
        Span<byte> credentials = stackalloc byte[3 * sizeof(int)];
        socket.GetRawSocketOption(SocketLevel, PeerCredentials, credentials);
        uint user = BinaryPrimitives.ReadUInt32LittleEndian(credentials[sizeof(int)..]);
        return user == 0 || user == EffectiveUser();
    }

    [LibraryImport("libc", EntryPoint = "geteuid")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial uint EffectiveUser();

    private sealed class OperatorConnection;
}
