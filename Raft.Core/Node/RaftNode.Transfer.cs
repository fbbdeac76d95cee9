using Microsoft.Extensions.Logging;
using Raft.Core.Consensus;
using Raft.Core.Membership;

namespace Raft.Core.Node;

// Leadership transfers that a caller asks for, and the one before a leader stops.
public sealed partial class RaftNode
{
    private readonly List<TaskCompletionSource> _transferrers = [];
    private readonly List<TaskCompletionSource> _drainers = [];

    /// <inheritdoc/>
    public async ValueTask TransferLeadershipAsync(NodeId target = default, CancellationToken cancellationToken = default)
    {
        RequireStarted();
        cancellationToken.ThrowIfCancellationRequested();
        var transferrer = new TaskCompletionSource(Scheduler.CompletionOptions);
        if (!_mailbox.TryPost(NodeInput.OfTransfer(target, transferrer)))
        {
            throw IsStopping ? new RaftStoppedException(StopReason) : new LeadershipTransferException("The node's mailbox is full.");
        }

        await transferrer.Task.WaitAsync(cancellationToken).ConfigureAwait(false);
    }

    private async Task HandOverAsync()
    {
        if (Status.Role != Role.Leader)
        {
            return;
        }

        try
        {
            await TransferAndDrainAsync().WaitAsync(_options.StopTimeout / 2, _time).ConfigureAwait(false);
        }
        catch (Exception reason)
            when (reason is NotLeaderException or LeadershipTransferException or RaftStoppedException or TimeoutException)
        {
            LogNotHandedOver(reason.Message);
        }
    }

    /// <summary>Transfers leadership, and waits for the pending calls, whose outcome would be unknown if the node stopped first.</summary>
    private async Task TransferAndDrainAsync()
    {
        await TransferLeadershipAsync().ConfigureAwait(false);
        var drained = new TaskCompletionSource(Scheduler.CompletionOptions);
        _mailbox.PostNotice(() => _drainers.Add(drained));
        await drained.Task.ConfigureAwait(false);
    }

    private void EndDrain()
    {
        if (_drainers.Count > 0 && !_core.Leader.IsNone && _proposals.Count == 0 && _owedAnswers == 0 && _forwarded.IsIdle)
        {
            _drainers.ForEach(static drainer => drainer.TrySetResult());
            _drainers.Clear();
        }
    }

    private void Transfer(NodeId target, TaskCompletionSource transferrer)
    {
        TransferStatus status = _core.TransferLeadership(target);
        if (status == TransferStatus.Started)
        {
            _transferrers.Add(transferrer);
            return;
        }

        transferrer.TrySetException(status == TransferStatus.NotLeader ? new NotLeaderException(_core.Leader) : NoTransfer(status, target));
    }

    private LeadershipTransferException NoTransfer(TransferStatus status, NodeId target) => new((status, target.IsNone) switch
    {
        (TransferStatus.NoTarget, true) => "There is no other voter to lead.",
        (TransferStatus.NoTarget, false) => $"Node {target} can't take over: {_core.WhyNoTarget(target)}.",
        (_, true) => "No other voter answers; this node remains the leader.",
        (_, false) => $"Node {target} can't take over: it does not answer.",
    });

    private void EndTransfers()
    {
        if (_transferrers.Count == 0 || !_core.TransferTarget.IsNone)
        {
            return;
        }

        foreach (TaskCompletionSource transferrer in _transferrers)
        {
            if (_core.Role == Role.Leader)
            {
                transferrer.TrySetException(new LeadershipTransferException(WhyNobodyTookOver));
            }
            else
            {
                transferrer.TrySetResult();
            }
        }

        _transferrers.Clear();
    }

    [LoggerMessage(Level = LogLevel.Information, Message = "Leadership was not handed over before the stop: {Reason}")]
    private partial void LogNotHandedOver(string reason);
}
