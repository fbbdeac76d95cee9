using System.Net;
using System.Net.Sockets;

namespace Raft.Jepsen.Running.Network;

/// <summary>
/// The one address at which all nodes reach a node on loopback, as the standard settings require. It finds the calling node by its socket,
/// and hands the connection to the proxy of that link, so that no connection bypasses a fault.
/// </summary>
internal sealed class SharedAddress : IAsyncDisposable
{
    // The kernel's table can skip a line while other connections change.
    private const int Lookups = 3;

    private readonly Socket _listener = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
    private readonly CancellationTokenSource _stop = new();
    private readonly IPEndPoint _address;
    private readonly Func<string, LinkProxy?> _findLink;
    private readonly Task _accepting;

    /// <param name="address">Where to listen.</param>
    /// <param name="findLink">The link from the node that has a socket; <c>null</c> if no node has it.</param>
    /// <exception cref="SocketException">The address cannot be bound.</exception>
    public SharedAddress(IPEndPoint address, Func<string, LinkProxy?> findLink)
    {
        (_address, _findLink) = (address, findLink);
        _listener.Bind(address);
        _listener.Listen();
        _accepting = AcceptAsync();
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync().ConfigureAwait(false);
        await _accepting.ConfigureAwait(false);
        _listener.Dispose();
        _stop.Dispose();
    }

    private async Task AcceptAsync()
    {
        try
        {
            while (true)
            {
                HandOver(await _listener.AcceptAsync(_stop.Token).ConfigureAwait(false));
            }
        }
        catch (OperationCanceledException) when (_stop.IsCancellationRequested)
        {
            // The network is disposed.
        }
    }

    private void HandOver(Socket incoming)
    {
        var caller = (IPEndPoint)incoming.RemoteEndPoint!;
        string? socket = Enumerable.Range(0, Lookups).Select(_ => SocketOwner.FindSocket(caller, _address)).FirstOrDefault(IsFound);
        if (socket is not null && _findLink(socket) is { } link)
        {
            link.Follow(incoming);
        }
        else
        {
            // The caller has ended, or is not a node.
            incoming.Dispose();
        }

        static bool IsFound(string? socket) => socket is not null;
    }
}
