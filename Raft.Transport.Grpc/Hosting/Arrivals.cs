using System.IO.Pipelines;
using System.Net;
using System.Net.Security;
using System.Security.Authentication;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http.Features;
using Raft.Transport.Grpc.Peers;
using Raft.Transport.Grpc.Security;

namespace Raft.Transport.Grpc.Hosting;

/// <summary>
/// Connections that are not yet authenticated as nodes of the cluster, which any client can open. They get ten seconds for the first byte,
/// and ten for the TLS handshake. Above a limit, the oldest is closed, because a real node authenticates at once. Rejections are logged.
/// Thread-safe.
/// </summary>
internal sealed class Arrivals(PeerAuthentication authentication, RefusalLog refusals)
{
    /// <summary>The maximum number of unauthenticated connections.</summary>
    public const int MaxWaiting = 256;

    private const byte TlsHandshakeRecord = 0x16;

    private static readonly TimeSpan _firstByteTimeout = TimeSpan.FromSeconds(10);

    private readonly LinkedList<Arrival> _waiting = [];

    /// <summary>Runs a connection if the caller speaks TLS.</summary>
    public async Task AdmitAsync(ConnectionContext connection, ConnectionDelegate next)
    {
        var arrival = new Arrival(connection);
        using PeerConnection peer = authentication.Prepare(refusal =>
        {
            Refuse(arrival, refusal);
            connection.Abort();
        });
        connection.Features.Set(arrival);
        connection.Features.Set(peer);
        connection.Features.Set<IMemoryPoolFeature>(LargeBlocks.Instance);
        Enter(arrival);
        try
        {
            if (await SpeaksTlsAsync(arrival).ConfigureAwait(false))
            {
                await RunAsync(arrival, next).ConfigureAwait(false);
            }
            else
            {
                connection.Abort();
            }
        }
        finally
        {
            Leave(arrival);
        }
    }

    /// <summary>The settings for the TLS handshake of a connection that was admitted.</summary>
    /// <exception cref="AuthenticationException">The gate refuses the caller.</exception>
    public SslServerAuthenticationOptions Receive(ConnectionContext connection, string serverName)
    {
        Arrival arrival = connection.Features.GetRequiredFeature<Arrival>();
        if (authentication.Gate?.Admits(serverName, connection.RemoteEndPoint) is false)
        {
            Refuse(arrival, "it did not send this cluster's TLS server name: it is not a node, has another CA, or runs an older version");
            throw new AuthenticationException("The gate refused the TLS server name.");
        }

        return authentication.CreateServerOptions(
            connection.Features.GetRequiredFeature<PeerConnection>(),
            peer => arrival.Claimed = peer,
            refusal => Refuse(arrival, refusal));
    }

    /// <summary>Runs a connection whose handshake is complete. Only now has the caller proved that it has its certificate's key.</summary>
    public Task AcceptAsync(ConnectionContext connection, ConnectionDelegate next)
    {
        Arrival arrival = connection.Features.GetRequiredFeature<Arrival>();
        connection.Features.Set(new RaftPeerFeature(arrival.Claimed ?? throw new AuthenticationException("No certificate was checked.")));
        Leave(arrival);
        return next(connection);
    }

    private void Enter(Arrival arrival)
    {
        Arrival? longest = null;
        lock (_waiting)
        {
            if (_waiting.Count >= MaxWaiting)
            {
                longest = _waiting.First!.Value;
                _waiting.RemoveFirst();
            }

            _waiting.AddLast(arrival.Place);
        }

        if (longest is not null)
        {
            Refuse(longest, $"more than {MaxWaiting} connections are not authenticated yet, and it was the oldest");
            longest.Connection.Abort();
        }
    }

    private void Leave(Arrival arrival)
    {
        lock (_waiting)
        {
            if (arrival.Place.List is not null)
            {
                _waiting.Remove(arrival.Place);
            }
        }
    }

    // The TLS layer would drop a caller in plain text too, but without a word about the reason.
    private async Task<bool> SpeaksTlsAsync(Arrival arrival)
    {
        ConnectionContext connection = arrival.Connection;
        using var end = CancellationTokenSource.CreateLinkedTokenSource(connection.ConnectionClosed);
        end.CancelAfter(_firstByteTimeout);
        PipeReader input = connection.Transport.Input;
        try
        {
            ReadResult read = await input.ReadAsync(end.Token).ConfigureAwait(false);
            byte? first = read.Buffer.IsEmpty ? null : read.Buffer.FirstSpan[0];
            input.AdvanceTo(read.Buffer.Start);
            if (first is not null and not TlsHandshakeRecord)
            {
                Refuse(arrival, "it does not speak TLS");
            }

            return first == TlsHandshakeRecord;
        }
        catch (OperationCanceledException) when (!connection.ConnectionClosed.IsCancellationRequested)
        {
            Refuse(arrival, $"it sent nothing for {_firstByteTimeout.TotalSeconds:0} seconds");
            return false;
        }
        catch (Exception e) when (e is OperationCanceledException or IOException)
        {
            // It has gone.
            return false;
        }
    }

    private async Task RunAsync(Arrival arrival, ConnectionDelegate next)
    {
        IFeatureCollection features = arrival.Connection.Features;
        try
        {
            await next(arrival.Connection).ConfigureAwait(false);
        }
#pragma warning disable CA1031 // A stranger's bytes can make the TLS layer throw anything, which the server would report as a defect, each time.
        catch (Exception) when (features.Get<RaftPeerFeature>() is null)
#pragma warning restore CA1031
        {
            arrival.Connection.Abort();
        }

        if (features.Get<RaftPeerFeature>() is null)
        {
            Refuse(arrival, "it did not complete the TLS handshake");
        }
    }

    /// <summary>Logs a rejection once per connection, because later errors follow from the first.</summary>
    private void Refuse(Arrival arrival, string why)
    {
        if (arrival.TryRefuse())
        {
            refusals.Refused(arrival.Connection.RemoteEndPoint is IPEndPoint remote ? $"A connection from {remote.Address}" : "A connection", why);
        }
    }

    /// <summary>A connection, and its node in the list of unauthenticated connections.</summary>
    private sealed class Arrival
    {
        private bool _refused;

        public Arrival(ConnectionContext connection)
        {
            Connection = connection;
            Place = new LinkedListNode<Arrival>(this);
        }

        public ConnectionContext Connection { get; }

        public LinkedListNode<Arrival> Place { get; }

        /// <summary>The node that the caller's certificate names.</summary>
        public NodeIdentity? Claimed { get; set; }

        public bool TryRefuse() => !Interlocked.Exchange(ref _refused, true);
    }
}
