using Raft.Core.Membership;
using Raft.Core.Node;

namespace NexaLoak.Orchestrator.Features;

/// <summary>Moves the leadership to another member, which may be the standby.</summary>
internal static class Handover
{
    private static readonly TimeSpan PromotionTimeout = TimeSpan.FromSeconds(10);

    /// <summary>A standby gets a vote first. Whichever of the two leads afterwards makes the other one its standby.</summary>
    /// <exception cref="LeadershipTransferException">The target did not take over.</exception>
    public static async Task HandOverAsync(this IRaft raft, NodeId target, TimeProvider time, CancellationToken cancellationToken)
    {
        if (raft.Status.Configuration.Learners.Contains(target))
        {
            using var timeout = new CancellationTokenSource(PromotionTimeout, time);
            using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
            try
            {
                await raft.ChangeMembershipAsync(ConfigurationChange.Empty.AddVoter(target), cancellationToken: either.Token);
            }
            catch (Exception error) when (error is MembershipChangeException or OutcomeUnknownException)
            {
                throw new LeadershipTransferException(error.Message);
            }
            catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
            {
                throw new LeadershipTransferException("The standby has not caught up. Run 'nexaloak doctor' there.");
            }
        }

        await raft.TransferLeadershipAsync(target, cancellationToken);
    }
}
