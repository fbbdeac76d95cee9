using Microsoft.AspNetCore.Http;
using Raft.Core.Membership;
using Raft.Core.Node;
using Raft.Transport.Grpc.Peers;

namespace Raft.Transport.Grpc.Admin;

/// <summary>
/// Runs an operation on the leader. A redirect would not do: clients drop their credentials in it, and may reach only a load balancer.
/// Thread-safe.
/// </summary>
internal sealed class LeaderRouter(AdminCluster cluster)
{
    /// <summary>The path before the operations on the peers' port.</summary>
    public const string PeerPrefix = "/nexaloak.raft.v1.admin";

    /// <summary>A peer's answer if it does not lead and has changed nothing.</summary>
    public const int NotLeader = StatusCodes.Status421MisdirectedRequest;

    /// <summary>Retries while the operation has certainly not reached a leader, for up to five election timeouts.</summary>
    public async Task<AdminReply> RunAsync(LeaderOperation operation, string? group, byte[] body, CancellationToken cancellationToken)
    {
        IRaft raft = cluster.Find(group);
        long began = cluster.Time.GetTimestamp();
        while (true)
        {
            try
            {
                NodeId leader = raft.Status.Leader;
                return leader.IsNone || leader == raft.Id
                    ? await operation.RunAsync(raft, body, cancellationToken).ConfigureAwait(false)
                    : await ForwardAsync(leader, operation, group, body, cancellationToken).ConfigureAwait(false);
            }
            catch (Exception error) when (error is NotLeaderException or PeerUnreachableException)
            {
                if (!await cluster.TryWaitAsync(began, cancellationToken).ConfigureAwait(false))
                {
                    string reason = error is PeerUnreachableException ? error.Message : RaftHealth.Evaluate(raft.Status).Reason;
                    throw new AdminException(
                        StatusCodes.Status503ServiceUnavailable,
                        $"Node {raft.Id} reaches no leader, so nothing was changed. Try again, or ask another node. {reason}".TrimEnd(),
                        error
                    );
                }
            }
        }
    }

    private async Task<AdminReply> ForwardAsync(
        NodeId leader,
        LeaderOperation operation,
        string? group,
        byte[] body,
        CancellationToken cancellationToken
    )
    {
        GrpcRaftTransport transport = cluster.Transport
            ?? throw new AdminException(
                StatusCodes.Status503ServiceUnavailable,
                $"Only the gRPC transport forwards admin requests. Ask the leader, node {leader}."
            );
        string path = PeerPrefix + operation.Path + (group is null ? "" : $"?group={Uri.EscapeDataString(group)}");
        using var request = new HttpRequestMessage(operation.Method, path) { Content = new ByteArrayContent(body) };
        (int status, byte[] json) = await transport.SendAsync(leader, request, cancellationToken).ConfigureAwait(false);
        return status switch
        {
            NotLeader => throw new NotLeaderException(NodeId.None),
            _ when json is [(byte)'{', ..] => new AdminReply(status, json),
            StatusCodes.Status404NotFound => throw new AdminException(
                StatusCodes.Status502BadGateway,
                $"The leader, node {leader}, has no admin routes. Call MapRaftAdmin on every node."
            ),
            _ => throw new AdminException(
                StatusCodes.Status502BadGateway,
                $"The leader, node {leader}, answered with status {status}. See its log."
            ),
        };
    }
}
