using System.Net;
using System.Net.Sockets;

namespace NexaLoak.Orchestrator;

/// <summary>
/// Opens TCP connections to named hosts, and races their addresses as RFC 8305 describes. .NET tries them one after another, so a
/// route that drops packets would use up the caller's whole timeout.
/// </summary>
internal static class OutgoingSocket
{
    private static readonly TimeSpan AttemptDelay = TimeSpan.FromMilliseconds(250);

    /// <summary>The <see cref="SocketsHttpHandler.ConnectCallback"/> of every handler that resolves names.</summary>
    public static async ValueTask<Stream> OpenAsync(SocketsHttpConnectionContext context, CancellationToken cancellationToken) =>
        new NetworkStream(await ConnectAsync(context.DnsEndPoint, cancellationToken), ownsSocket: true);

    /// <summary>Connects to a name, an IP address or a Unix socket.</summary>
    public static async Task<Socket> ConnectAsync(EndPoint target, CancellationToken cancellationToken)
    {
        if (target is not DnsEndPoint named)
        {
            return await AttemptAsync(target, cancellationToken);
        }

        IPAddress[] addresses = IPAddress.TryParse(named.Host, out IPAddress? literal)
            ? [literal]
            : await System.Net.Dns.GetHostAddressesAsync(named.Host, cancellationToken);
        return await ConnectAsync(addresses, named.Port, cancellationToken);
    }

    /// <summary>Returns the first connection that succeeds. The first address gets a head start, and the families then alternate.</summary>
    /// <exception cref="SocketException">All addresses have failed.</exception>
    public static async Task<Socket> ConnectAsync(IEnumerable<IPAddress> addresses, int port, CancellationToken cancellationToken)
    {
        var untried = new Queue<IPAddress>(Alternate(addresses));
        List<Task<Socket>> pending = [];
        SocketException? failure = null;
        using var race = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        try
        {
            while (untried.Count + pending.Count > 0)
            {
                cancellationToken.ThrowIfCancellationRequested();
                if (untried.TryDequeue(out IPAddress? address))
                {
                    pending.Add(AttemptAsync(new IPEndPoint(address, port), race.Token));
                }

                await Task.WhenAny([.. pending, Task.Delay(untried.Count > 0 ? AttemptDelay : Timeout.InfiniteTimeSpan, race.Token)]);
                if (pending.Find(attempt => attempt.IsCompleted) is { } finished)
                {
                    pending.Remove(finished);
                    try
                    {
                        return await finished;
                    }
                    catch (SocketException error)
                    {
                        // A refusal says more than the lack of a route for the other family.
                        failure = failure?.SocketErrorCode is SocketError.ConnectionRefused ? failure : error;
                    }
                }
            }

            throw failure ?? new SocketException((int)SocketError.HostNotFound);
        }
        finally
        {
            await race.CancelAsync();
            await CloseAsync(pending);
        }
    }

    /// <summary>The order of the attempts.</summary>
    public static IEnumerable<IPAddress> Alternate(IEnumerable<IPAddress> addresses) =>
        addresses
            .Select(address => address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address)
            .GroupBy(address => address.AddressFamily)
            .SelectMany(family => family.Index())
            .OrderBy(ranked => ranked.Index)
            .Select(ranked => ranked.Item);

    private static async Task CloseAsync(List<Task<Socket>> losers)
    {
        await Task.WhenAll((IEnumerable<Task>)losers).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        foreach (Task<Socket> connected in losers.Where(loser => loser.IsCompletedSuccessfully))
        {
            (await connected).Dispose();
        }
    }

    private static async Task<Socket> AttemptAsync(EndPoint target, CancellationToken cancellationToken)
    {
        Socket socket =
            target is IPEndPoint
                ? new(target.AddressFamily, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true }
                : new(target.AddressFamily, SocketType.Stream, ProtocolType.Unspecified);
        try
        {
            await socket.ConnectAsync(target, cancellationToken);
            return socket;
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }
}
