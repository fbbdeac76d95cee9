using System.Net.Sockets;
using System.Text;

namespace NexaLoak.Orchestrator.Features.Edge;

/// <summary>Gives a running HAProxy commands.</summary>
/// <param name="path">Its Unix socket.</param>
internal sealed class EdgeSocket(string path)
{
    /// <summary>Gives one, and returns what it says.</summary>
    /// <exception cref="SocketException">It does not run, or not yet.</exception>
    public async Task<string> AskAsync(string command, CancellationToken cancellationToken)
    {
        using var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        await socket.ConnectAsync(new UnixDomainSocketEndPoint(path), cancellationToken);
        await using var stream = new NetworkStream(socket);
        await stream.WriteAsync(Encoding.ASCII.GetBytes($"{command}\n"), cancellationToken);
        using var reader = new StreamReader(stream, Encoding.ASCII);
        return (await reader.ReadToEndAsync(cancellationToken)).Trim();
    }
}
