using System.Net.Sockets;

namespace NexaLoak.Orchestrator;

/// <summary>Opens HTTP connections to other programs of this machine, through Unix sockets.</summary>
internal static class LocalSocket
{
    /// <summary>A handler whose requests all go to one socket, whatever address they name.</summary>
    public static SocketsHttpHandler HandlerFor(string path) =>
        new() { UseProxy = false, ActivityHeadersPropagator = null, ConnectCallback = (_, cancellation) => ConnectAsync(path, cancellation) };

    private static async ValueTask<Stream> ConnectAsync(string path, CancellationToken cancellationToken)
    {
        var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        try
        {
            await socket.ConnectAsync(new UnixDomainSocketEndPoint(path), cancellationToken);
            return new NetworkStream(socket, ownsSocket: true);
        }
        catch (Exception)
        {
            socket.Dispose();
            throw;
        }
    }
}
