using System.Net;
using Raft.Core.Membership;
using Raft.Core.Node;

namespace Raft.Core.Sessions;

/// <summary>
/// Names the cluster that replied first in each request, so that a failover to a mistyped URL does not write to another one. Thread-safe.
/// </summary>
/// <param name="urlCount">If most URLs lead elsewhere, the operator has replaced the cluster, and the client follows.</param>
internal sealed class ClusterAffinity(int urlCount)
{
    private const string Header = "Raft-Cluster";

    private readonly Lock _gate = new();
    private readonly HashSet<Uri> _foreign = [];
    private volatile string? _cluster;

    public void Prepare(HttpRequestMessage request)
    {
        if (_cluster is { } cluster)
        {
            request.Headers.Add(Header, cluster);
        }
    }

    /// <exception cref="NotLeaderException">The cluster was replaced, and the command must be sent again.</exception>
    public void OnResponse(Uri url, HttpResponseMessage response)
    {
        string? cluster = response.Headers.TryGetValues(Header, out IEnumerable<string>? values) ? values.First() : null;
        lock (_gate)
        {
            if (response.IsSuccessStatusCode)
            {
                _cluster ??= cluster;
                _foreign.Clear();
            }
            else if (response.StatusCode == HttpStatusCode.PreconditionFailed && cluster is not null && IsReplaced(url, cluster))
            {
                throw new NotLeaderException(NodeId.None, $"{url} now leads to the cluster {cluster}.");
            }
        }
    }

    private bool IsReplaced(Uri url, string cluster)
    {
        if (cluster != _cluster && _foreign.Add(url) && 2 * _foreign.Count > urlCount)
        {
            _cluster = cluster;
            _foreign.Clear();
        }

        return cluster == _cluster;
    }
}
