using System.Net;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using Grpc.Core;
using Grpc.Net.Client;
using NexaLoak.Orchestrator.Features.ControlChannel.Exit;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Membership.Addresses;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Protos;
using Raft.Transport.Grpc.Security;

namespace NexaLoak.Orchestrator.Features.ControlChannel.Locating;

/// <summary>Finds out who answers at a fleet port. A stranger there sees only a handshake with an anonymous key. Thread-safe.</summary>
internal sealed partial class ServerDialer(
    ExitSite site,
    OwnPorts ports,
    OwnAddress self,
    FleetState state,
    TimeProvider time,
    ILogger<ServerDialer> logger
) : IAddressVerifier
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(4);

    // An exit node looks for the caller where the call came from, and a server with several addresses listens at only one.
    private IPAddress? Source => ports.Bound?.ToString() == self.Current ? ports.Bound : null;

    /// <inheritdoc/>
    public Task<bool> AnswersAsync(FleetNode server, string address, CancellationToken cancellationToken) =>
        TryAsync(
            PortOf(server, address),
            (endpoint, authority, own, token) =>
                LinkChannel.HandshakeAsync(
                    endpoint,
                    endpoint.AddressFamily == Source?.AddressFamily ? Source : null,
                    authority.Names[0],
                    own,
                    shown => shown is not null && LinkKey.Of(shown) == server.Profile.Key,
                    token
                ),
            cancellationToken
        );

    /// <summary>Exchanges endpoints with the Raft member at a fleet port; <c>null</c> if none answers.</summary>
    /// <param name="port">The fleet port.</param>
    /// <param name="request">Sent only to a member with a valid certificate.</param>
    /// <param name="expected">The Raft ID that the certificate must have; <c>null</c> for any.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    public async Task<FoundMember?> LocateAsync(
        IPEndPoint port,
        LocateRequest request,
        ulong? expected,
        CancellationToken cancellationToken
    )
    {
        NodeIdentity? identity = null;
        LocateReply? reply = null;
        return await TryAsync(port, CallAsync, cancellationToken) ? new FoundMember(identity!.NodeId.Value, port, reply!) : null;

        async Task CallAsync(IPEndPoint endpoint, LinkAuthority authority, X509Certificate2 own, CancellationToken token)
        {
            using GrpcChannel channel = LinkChannel.Open(endpoint, authority.Names[0], own, shown =>
                authority.IsMember(shown, site.ReadRevocations())
                && NodeIdentity.TryRead(shown!, out identity)
                && (expected is null || identity.NodeId.Value == expected)
            );
            reply = await new FleetLink.FleetLinkClient(channel).LocateAsync(request, cancellationToken: token);
        }
    }

    /// <summary>The same for several ports at once. Returns the members that answer where they say they are.</summary>
    public async Task<FoundMember[]> LocateAllAsync(
        IEnumerable<IPEndPoint> ports,
        LocateRequest request,
        CancellationToken cancellationToken
    )
    {
        FoundMember?[] found = await Task.WhenAll(
            ports.Distinct().Select(port => LocateAsync(port, request, expected: null, cancellationToken))
        );
        return [.. found.OfType<FoundMember>().Where(member => member.Reply.Own?.Fleet == member.Port.ToString())];
    }

    // An exit node's state does not list the voters' port, which is also its own.
    private IPEndPoint PortOf(FleetNode server, string address) =>
        ports is { Bound: null, Fleet: { } own }
            ? new IPEndPoint(IPAddress.Parse(address), own.Port)
            : FleetEndpoints.At(state.View.Fleet, server, address);

    private async Task<bool> TryAsync(
        IPEndPoint endpoint,
        Func<IPEndPoint, LinkAuthority, X509Certificate2, CancellationToken, Task> call,
        CancellationToken cancellationToken
    )
    {
        using X509Certificate2 own = LinkKey.Read(site.KeyFile);
        using var timeout = new CancellationTokenSource(Timeout, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        try
        {
            await call(endpoint, LinkAuthority.Read(site.AuthorityFile), own, either.Token);
            return true;
        }
        catch (Exception error)
            when (error is RpcException or IOException or SocketException or AuthenticationException or OperationCanceledException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            LogNoAnswer(endpoint, error.Message);
            return false;
        }
    }

    [LoggerMessage(LogLevel.Debug, "The expected server does not answer at {Endpoint}: {Reason}")]
    private partial void LogNoAnswer(IPEndPoint endpoint, string reason);
}

/// <summary>A Raft member that has answered at a fleet port.</summary>
internal sealed record FoundMember(ulong RaftId, IPEndPoint Port, LocateReply Reply);
