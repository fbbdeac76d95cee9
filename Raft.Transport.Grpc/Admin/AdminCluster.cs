using Microsoft.AspNetCore.Http;
using Raft.Core.Groups;
using Raft.Core.Node;
using Raft.Transport.Grpc.Hosting;

namespace Raft.Transport.Grpc.Admin;

/// <summary>What admin requests work on.</summary>
/// <param name="Node">The hosted node. With groups, it is the catalog's.</param>
/// <param name="Groups"><c>null</c> without groups.</param>
/// <param name="Transport"><c>null</c> with a custom transport.</param>
/// <param name="Options">The node's settings.</param>
/// <param name="Time">The clock for waits.</param>
internal sealed record AdminCluster(
    RaftNode Node,
    RaftGroups? Groups,
    GrpcRaftTransport? Transport,
    RaftHostOptions Options,
    TimeProvider Time
)
{
    private const int LeaderWaitElections = 5;

    /// <summary>How long a request waits for a leader, or for a response of a new node.</summary>
    public TimeSpan WaitLimit => Options.TickInterval * Options.Consensus.ElectionTicks * LeaderWaitElections;

    /// <summary>The node of a group, or the hosted node for <c>null</c>.</summary>
    /// <exception cref="AdminException">This node does not run such a group.</exception>
    public IRaft Find(string? group) =>
        group is null
            ? Node
            : Groups?.Find(group)?.Raft
                ?? throw new AdminException(StatusCodes.Status404NotFound, $"Node {Node.Id} has no group '{group}'. Check the name.");

    /// <summary>Waits one tick for a leader.</summary>
    /// <param name="began">The timestamp at which the whole wait began.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <returns>False, without waiting, if five election timeouts have passed.</returns>
    public async Task<bool> TryWaitAsync(long began, CancellationToken cancellationToken)
    {
        if (Time.GetElapsedTime(began) >= WaitLimit)
        {
            return false;
        }

        await Task.Delay(Options.TickInterval, Time, cancellationToken).ConfigureAwait(false);
        return true;
    }
}
