using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Protos;
using Raft.Transport.Grpc.Security;

namespace NexaLoak.Orchestrator.Features.ControlChannel.Voter;

/// <summary>Deals with the holder of the authority's key, who says which servers may vote.</summary>
internal sealed class AdmissionDesk(LinkSite site, NodeDescription self, MajorityWatch majority, FleetState state, FleetRequests requests)
{
    /// <summary>All servers, with what is needed to issue a certificate.</summary>
    /// <exception cref="OperatorException">The caller does not hold the key, or this node can't speak for the fleet.</exception>
    public async Task<ListServersReply> ListAsync(X509Certificate2 caller, CancellationToken cancellationToken)
    {
        Require(caller);
        if (!await majority.ConfirmAsync(cancellationToken))
        {
            throw new OperatorException($"{self.Name} cannot reach a majority of the voters. Use another voter with --ask, or try again.");
        }

        FleetData fleet = state.View.Fleet;
        var reply = new ListServersReply();
        reply.Servers.AddRange(fleet.Nodes.Values.Select(node => new ServerEntry
        {
            Name = node.Name,
            RaftId = node.RaftId,
            Address = node.Address,
            Key = node.Profile.Key,
            Votes = fleet.Membership.Votes(node),
                IsStandby = fleet.Server(node).IsStandby,
            IsAdmitted = fleet.Membership.Admissions.ContainsKey(node.Name),
            Certificate = node.Profile.Certificate,
        }));
        return reply;
    }

    /// <summary>Takes certificates into the state, once it is sure that they are what they have to be.</summary>
    /// <exception cref="OperatorException">They are not, or the fleet did not take them.</exception>
    public async Task<AdmitReply> AdmitAsync(AdmitNodes admit, X509Certificate2 caller, CancellationToken cancellationToken)
    {
        LinkAuthority authority = Require(caller);
        foreach (AdmissionRecord admission in admit.Admissions)
        {
            if (!state.View.Fleet.Nodes.TryGetValue(admission.Node, out FleetNode? node) || !IsFor(node, admission, authority))
            {
                throw new OperatorException(
                    $"The certificate for {FleetRules.ToText(admission.Node)} was not issued by this cluster's CA for that server's key.");
            }
        }

        await requests.SendAsync(new Command { AdmitNodes = admit }, cancellationToken);
        return new AdmitReply();
    }

    private LinkAuthority Require(X509Certificate2 caller)
    {
        var authority = LinkAuthority.Read(site.AuthorityFile);
        return authority.IsOperator(caller)
            ? authority
            : throw new OperatorException("This request requires the private key of the cluster's CA.");
    }

    private bool IsFor(FleetNode node, AdmissionRecord admission, LinkAuthority authority)
    {
        try
        {
            using var certificate = X509Certificate2.CreateFromPem(admission.Certificate);
            return authority.IsMember(certificate, revocations: "")
                && NodeIdentity.TryRead(certificate, out NodeIdentity? identity)
                && identity.ClusterId == self.Cluster
                && identity.NodeId.Value == node.RaftId
                && LinkKey.Of(certificate) == node.Profile.Key;
        }
        catch (CryptographicException)
        {
            return false;
        }
    }
}
