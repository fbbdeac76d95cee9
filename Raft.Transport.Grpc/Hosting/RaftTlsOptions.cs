namespace Raft.Transport.Grpc.Hosting;

/// <summary>
/// Where a node finds its credentials: PEM files, as <see cref="Security.ClusterCertificateAuthority"/> writes them. They may be replaced while the node
/// runs; see <see cref="Security.PeerAuthentication"/>.
/// </summary>
public sealed class RaftTlsOptions
{
    /// <summary>The node's certificate.</summary>
    public string? Certificate { get; set; }

    /// <summary>The private key of <see cref="Certificate"/>.</summary>
    public string? Key { get; set; }

    /// <summary>The certificate of the cluster's authority; several in one file while one takes the place of another.</summary>
    public string? Authority { get; set; }

    /// <summary>
    /// Which certificates are revoked, as <see cref="Security.ClusterCertificateAuthority.Revoke"/> says it; several lists one after the other. Optional, and the file may be
    /// missing until there is something to revoke.
    /// </summary>
    public string? Revoked { get; set; }

    /// <summary>
    /// Accepts the certificates of nodes and authorities whatever their dates, so that a cluster that nobody attends keeps running. Only
    /// <see cref="Revoked"/> then ends a node's access. Set it on all nodes.
    /// </summary>
    public bool IgnoreExpiry { get; set; }
}
