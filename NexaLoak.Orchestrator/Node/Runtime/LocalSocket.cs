using System.Net;
using System.Net.Sockets;

namespace NexaLoak.Orchestrator;

/// <summary>Opens HTTP connections to other programs of this machine, through Unix sockets.</summary>
internal static class LocalSocket
{
    /// <summary>A handler whose requests all go to one socket, whatever address they name.</summary>
    public static SocketsHttpHandler HandlerFor(string path) =>
        new()
        {
            UseProxy = false,
            ActivityHeadersPropagator = null,
            ConnectCallback = (_, cancellation) => ConnectAsync(new UnixDomainSocketEndPoint(path), cancellation),
        };

    /// <summary>Connects to a Unix or TCP socket, and sends the greeting if there is one.</summary>
    public static async ValueTask<Stream> ConnectAsync(
        EndPoint target, CancellationToken cancellationToken, ReadOnlyMemory<byte> greeting = default)
    {
        Socket socket = await OutgoingSocket.ConnectAsync(target, cancellationToken);
        try
        {
            if (!greeting.IsEmpty)
            {
                await socket.SendAsync(greeting, cancellationToken);
            }

            return new NetworkStream(socket, ownsSocket: true);
        }
        catch (Exception)
        {
            socket.Dispose();
            throw;
        }
    }
}
