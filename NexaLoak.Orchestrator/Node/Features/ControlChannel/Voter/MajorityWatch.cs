using Raft.Core.Node;

namespace NexaLoak.Orchestrator.Features.ControlChannel.Voter;

/// <summary>
/// Knows whether a majority stood behind this node lately. A voter that was cut off or removed would tell others old news, and take servers for strangers that have
/// joined since. Thread-safe.
/// </summary>
internal sealed class MajorityWatch(IRaft raft, TimeProvider time) : IDisposable
{
    private static readonly TimeSpan Age = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(5);

    private readonly SemaphoreSlim _gate = new(1);
    private long? _confirmed;

    /// <summary>Whether the state of now is at most ten seconds behind.</summary>
    public async Task<bool> IsCurrentAsync(CancellationToken cancellationToken)
    {
        await _gate.WaitAsync(cancellationToken);
        try
        {
            return (_confirmed is { } confirmed && time.GetElapsedTime(confirmed) < Age) || await ConfirmAsync(cancellationToken);
        }
        finally
        {
            _gate.Release();
        }
    }

    /// <summary>Waits until the state holds all that was committed before the call; false when that can't be known.</summary>
    public async Task<bool> ConfirmAsync(CancellationToken cancellationToken)
    {
        long asked = time.GetTimestamp();
        using var patience = new CancellationTokenSource(Patience, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(patience.Token, cancellationToken);
        try
        {
            await raft.ReadBarrierAsync(ReadConsistency.Linearizable, either.Token);
            _confirmed = asked;
            return true;
        }
        catch (Exception error) when (error is NotLeaderException or ProposalDroppedException or RaftStoppedException
            || (error is OperationCanceledException && !cancellationToken.IsCancellationRequested))
        {
            return false;
        }
    }

    /// <inheritdoc/>
    public void Dispose() => _gate.Dispose();
}
