using Raft.Core.Node.Scheduling;

namespace Raft.Core.Node;

/// <summary>Waiting until a node can serve.</summary>
public static class RaftReadiness
{
    private static readonly TimeSpan _pause = TimeSpan.FromMilliseconds(20);

    /// <summary>
    /// Completes when the node's state machine holds everything that was committed when this was called, as after a linearizable
    /// <see cref="IRaft.ReadBarrierAsync"/>; while there is no leader it waits for one. For the start of an application: reads that begin after it miss nothing
    /// that the cluster had acknowledged before. Cancellation ends the wait.
    /// On a witness, which serves no reads, it completes when the node has caught up.
    /// </summary>
    /// <exception cref="RaftStoppedException">The node has stopped.</exception>
    /// <exception cref="OperationCanceledException">The wait was cancelled.</exception>
    public static async Task WhenReadyAsync(this IRaft raft, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(raft);
        NodeScheduler scheduler = (raft as RaftNode)?.Scheduler ?? NodeScheduler.Default;
        while (!await TryPassAsync(raft, cancellationToken).ConfigureAwait(false))
        {
            await scheduler.DelayAsync(_pause, scheduler.AwakeTime, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>A witness passes no barrier, and has no state to wait for.</summary>
    internal static bool IsReadyWitness(this IRaft raft)
        => raft.Status is { IsReady: true } status && status.Configuration.IsWitness(status.Id);

    private static async Task<bool> TryPassAsync(IRaft raft, CancellationToken cancellationToken)
    {
        try
        {
            await raft.ReadBarrierAsync(ReadConsistency.Linearizable, cancellationToken).ConfigureAwait(false);
            return true;
        }
        catch (Exception reason) when (reason is NotLeaderException or ProposalDroppedException)
        {
            return raft.IsReadyWitness();
        }
    }
}
