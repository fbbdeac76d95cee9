using System.Net;
using System.Security.Cryptography.X509Certificates;
using Grpc.Core;
using Grpc.Net.Client;
using NexaLoak.Orchestrator.Configuration;
using NexaLoak.Orchestrator.Protos;
using Raft.Core.Membership;
using Raft.Transport.Grpc.Security;

namespace NexaLoak.Orchestrator.Features.ControlChannel.Admitting;

/// <summary>Vouches for servers with the authority's key, which stays where it is: only certificates leave this machine.</summary>
internal sealed class Admitter : IDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan Validity = TimeSpan.FromMinutes(10);

    private readonly ClusterCertificateAuthority _authority;
    private readonly X509Certificate2 _own;
    private readonly GrpcChannel _channel;
    private readonly FleetLink.FleetLinkClient _fleet;

    /// <param name="authority">The authority, with its key. Disposed with this.</param>
    /// <param name="voter">The fleet port of any voter.</param>
    public Admitter(ClusterCertificateAuthority authority, IPEndPoint voter)
    {
        _authority = authority;
        _own = LinkAuthority.IssueOperator(authority, Validity);
        var trust = new LinkAuthority([authority.Certificate]);
        _channel = LinkChannel.Open(voter, trust.Names[0], _own, shown => trust.IsMember(shown, revocations: ""), isOneOff: true);
        _fleet = new FleetLink.FleetLinkClient(_channel);
    }

    /// <summary>All servers of the fleet.</summary>
    /// <exception cref="RpcException">The voter can't be reached, or refuses.</exception>
    public async Task<IReadOnlyList<ServerEntry>> ListAsync(CancellationToken cancellationToken) =>
        (await _fleet.ListServersAsync(new ListServersRequest(), deadline: DateTime.UtcNow + Patience, cancellationToken: cancellationToken)).Servers;

    /// <summary>Issues certificates, each with its revocation, and hands them to the fleet.</summary>
    /// <exception cref="RpcException">The voter can't be reached, or refuses.</exception>
    /// <exception cref="CertificateException">The authority can't issue certificates any more.</exception>
    public async Task AdmitAsync(IEnumerable<ServerEntry> servers, CancellationToken cancellationToken)
    {
        var admit = new AdmitNodes();
        admit.Admissions.AddRange(servers.Select(Issue));
        await _fleet.AdmitAsync(admit, deadline: DateTime.UtcNow + Patience, cancellationToken: cancellationToken);
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _channel.Dispose();
        _own.Dispose();
        _authority.Dispose();
    }

    private AdmissionRecord Issue(ServerEntry server)
    {
        using X509Certificate2 certificate = _authority.IssueNode(
            new NodeId(server.RaftId), PublicKey.CreateFromSubjectPublicKeyInfo(server.Key.Span, out _), [server.Address],
            FleetFolder.CertificateValidity);

        // Whoever has the key has the certificate of before, too.
        string before = "";
        if (server.Certificate.Length > 0)
        {
            using var old = X509Certificate2.CreateFromPem(server.Certificate);
            before = _authority.Revoke(old) + "\n";
        }

        return new AdmissionRecord { Node = server.Name, Certificate = certificate.ExportCertificatePem(), Revocation = before + _authority.Revoke(certificate) };
    }
}
