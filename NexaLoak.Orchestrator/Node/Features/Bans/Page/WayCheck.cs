using System.Net;
using System.Net.Sockets;
using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Fleet;

namespace NexaLoak.Orchestrator.Features.Bans.Page;

/// <summary>
/// Loads the observers' page, which only the service at the other end has: whoever leads there may take a connection and lead it nowhere. It comes drop by drop, so a way that freezes shows too.
/// Where a service has no page, a connection has to stay open.
/// </summary>
internal sealed class WayCheck(FleetState state, IServedPort service, NodeDescription self) : IWayCheck
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(6);

    // V2Ray gives up on a port that nobody has after a second, and on a client that says nothing after four.
    private static readonly TimeSpan Quiet = TimeSpan.FromSeconds(3);

    /// <inheritdoc/>
    public async Task<bool> GetsThroughAsync(IPEndPoint place, CancellationToken cancellationToken)
    {
        var page = new PageAddress(state.View.Fleet.MainName(self.Domain), state.View.Fleet.Bans.Page, service.IsTls, []);
        if (await PageConnection.ConnectAsync(place, cancellationToken).ConfigureAwait(false) is not { } socket)
        {
            return false;
        }

        if (!service.HasPage || page.Path.Length == 0)
        {
            using (socket)
            {
                return await StaysOpenAsync(socket, cancellationToken).ConfigureAwait(false);
            }
        }

        PageConnection? connection = await PageConnection.SecureAsync(socket, page, page.Name, mustBeTrusted: false, cancellationToken).ConfigureAwait(false);
        await using (connection)
        {
            return connection is not null
                && await connection.AskAsync("GET", page, "", ReadOnlyMemory<byte>.Empty, Patience, cancellationToken).ConfigureAwait(false) is { Status: 200, Body.Length: ObserversPage.Length };
        }
    }

    // Says nothing: whatever it said would be a line in the log of some services, at every try.
    private static async Task<bool> StaysOpenAsync(Socket socket, CancellationToken cancellationToken)
    {
        using var quiet = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        quiet.CancelAfter(Quiet);
        try
        {
            return await socket.ReceiveAsync(new byte[1], quiet.Token).ConfigureAwait(false) > 0;
        }
        catch (SocketException)
        {
            return false;
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return true;
        }
    }
}
