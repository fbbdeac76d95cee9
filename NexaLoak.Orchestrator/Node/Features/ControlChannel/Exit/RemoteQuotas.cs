using Grpc.Core;
using NexaLoak.Orchestrator.Protos;
using Raft.Core.Node;

namespace NexaLoak.Orchestrator.Features.ControlChannel.Exit;

/// <summary>Asks the leader, over the connection that is kept open.</summary>
internal sealed class RemoteQuotas(VoterList voters, VoterConnections connections, IRaft raft) : IVoterQuotas
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(2);

    /// <inheritdoc/>
    public async Task<bool> IsUrgentAsync(TrafficPart uncounted, CancellationToken cancellationToken)
    {
        if (voters.Current.FirstOrDefault(voter => voter.RaftId == raft.Status.Leader.Value) is not { } leader)
        {
            return true;
        }

        try
        {
            var options = new CallOptions(deadline: DateTime.UtcNow + Timeout, cancellationToken: cancellationToken);
            return (await connections.Start(leader.Place, client => client.CheckQuotasAsync(uncounted, options))).IsUrgent;
        }
        catch (RpcException)
        {
            // An early report does no harm, and may still reach the leader through another voter.
            cancellationToken.ThrowIfCancellationRequested();
            return true;
        }
    }
}
