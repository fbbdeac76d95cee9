using System.Net;
using System.Net.Sockets;
using Raft.Core.Groups;
using Raft.Core.Membership;
using Raft.Core.Node;

namespace Raft.Transport.Grpc.Hosting;

/// <summary>Decides the results of <see cref="RaftProbeEndpoints.MapRaftProbes"/>. Thread-safe.</summary>
/// <param name="peers">The configured addresses, including this node's.</param>
/// <param name="resolve">Looks up a host name.</param>
/// <param name="groups">The node's groups, if it has any.</param>
internal sealed class RaftProbes(IReadOnlyDictionary<NodeId, Uri> peers, Func<string, Task<IPAddress[]>> resolve, RaftGroups? groups = null)
{
    private readonly Lock _gate = new();
    private Task<string?>? _search;

    /// <summary>Fails only if the node has stopped, because a restart does not restore a lost quorum.</summary>
    public static (bool Passes, string Reason) Liveness(RaftStatus status) =>
        HasStopped(status) ? (false, RaftHealth.Evaluate(status).Reason) : (true, "The node is running.");

    public async Task<(bool Passes, string Reason)> ReadinessAsync(RaftStatus status, CancellationToken cancellationToken)
    {
        if (status.IsReady)
        {
            return groups?.GetReadiness() is { State: not RaftHealthState.Healthy } awaited
                ? (false, awaited.Reason)
                : (true, "The node is ready.");
        }

        string reason = RaftHealth.Evaluate(status).Reason is { Length: > 0 } problem ? problem : "The node is catching up.";
        if (!status.Leader.IsNone || status.IsRemoved || status.IsStopping || HasStopped(status))
        {
            return (false, reason);
        }

        return await SearchAsync(status.Id).WaitAsync(cancellationToken).ConfigureAwait(false) is { } missing
            ? (true, $"The node does not serve, but passes so that {missing} can be started. {reason}")
            : (false, reason);
    }

    private static bool HasStopped(RaftStatus status) => status.IsStopped || status.Failure is not null;

    /// <summary>Concurrent probes share one search, so that requests do not pile up lookups behind a slow DNS server.</summary>
    private Task<string?> SearchAsync(NodeId self)
    {
        lock (_gate)
        {
            return _search is { IsCompleted: false } ? _search : _search = FindMissingSuccessorAsync(self);
        }
    }

    /// <summary>
    /// The name of a later peer that does not exist yet. In a rolling update all other pods exist, so a broken pod stops the update. That
    /// includes a pod with broken DNS, because this node's own name must resolve.
    /// </summary>
    private async Task<string?> FindMissingSuccessorAsync(NodeId self)
    {
        foreach ((NodeId peer, Uri address) in peers)
        {
            if (peer > self && await ExistsAsync(address).ConfigureAwait(false) == false)
            {
                return peers.TryGetValue(self, out Uri? own) && await ExistsAsync(own).ConfigureAwait(false) == true ? address.Host : null;
            }
        }

        return null;
    }

    /// <returns><c>null</c> when DNS gives no answer.</returns>
    private async Task<bool?> ExistsAsync(Uri address)
    {
        try
        {
            return (await resolve(address.IdnHost).ConfigureAwait(false)).Length > 0;
        }
        catch (SocketException error)
        {
            return error.SocketErrorCode is SocketError.HostNotFound or SocketError.NoData ? false : null;
        }
    }
}
