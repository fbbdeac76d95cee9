using System.Diagnostics;
using Raft.Core.Consensus;
using Raft.Core.Membership;

namespace Raft.Core.Node;

// From a caller to the mailbox, and the spans around it.
public sealed partial class RaftNode
{
    private ValueTask<ProposalResult> Propose(ReadOnlyMemory<byte> command, bool mayBeForwarded, CancellationToken cancellationToken)
        => RaftDiagnostics.Source.HasListeners()
            ? ProposeTracedAsync(command, mayBeForwarded, cancellationToken)
            : PostProposal(command, mayBeForwarded, span: null, cancellationToken);

    private ValueTask<ProposalResult> PostProposal(
        ReadOnlyMemory<byte> command, bool mayBeForwarded, Activity? span, CancellationToken cancellationToken)
    {
        RequireStarted();
        if (cancellationToken.IsCancellationRequested)
        {
            return ValueTask.FromCanceled<ProposalResult>(cancellationToken);
        }

        command = _versions.Complete(command);
        if ((command.Length > MaxCommandBytes ? TooLarge(command) : _versions.Check(command)) is { } refusal)
        {
            _metrics.OnProposalEnded(ProposalOutcome.Dropped, _metrics.ProposalStart());
            return ValueTask.FromException<ProposalResult>(refusal);
        }

        PooledCompletion<ProposalResult> proposer = _proposers.Rent(_metrics.ProposalStart());
        proposer.Span = span;
        if (_mailbox.TryPost(NodeInput.OfProposal(command, proposer, mayBeForwarded)))
        {
            return proposer.WaitAsync(cancellationToken);
        }

        _metrics.OnProposalEnded(IsStopping ? ProposalOutcome.Stopped : ProposalOutcome.Dropped, proposer.StartedAt);
        proposer.Discard();
        return ValueTask.FromException<ProposalResult>(Refusal());
    }

    private ValueTask ReadUntraced(ReadConsistency consistency, CancellationToken cancellationToken)
    {
        RequireStarted();
        if (cancellationToken.IsCancellationRequested)
        {
            return ValueTask.FromCanceled(cancellationToken);
        }

        if (_completion.Task.IsCompleted)
        {
            return ValueTask.FromException(new RaftStoppedException(StopReason));
        }

        if (_isHalted)
        {
            return ValueTask.FromException(new NotLeaderException(NodeId.None, Identity.LostDataRule.Explanation));
        }

        RaftStatus view = _view;
        if (view.IsStateDiverged)
        {
            return ValueTask.FromException(RefuseAsDiverged());
        }

        if (_isWitness || _view.Configuration.IsWitness(Id))
        {
            return ValueTask.FromException(RefuseAsWitness());
        }

        if (consistency == ReadConsistency.Stale)
        {
            _metrics.OnReadServed(consistency, 0);
            return ValueTask.CompletedTask;
        }

        long startedAt = _metrics.ReadStart();
        if (_options.Raft.LeaseReads && !view.AwaitsComparison && _lease.Covers(Microseconds, _apply))
        {
            _metrics.OnReadServed(ReadConsistency.Linearizable, startedAt);
            return ValueTask.CompletedTask;
        }

        PooledCompletion<bool> reader = _readers.Rent(startedAt);
        if (_mailbox.TryPostRead(reader, consistency))
        {
            return reader.WaitWithoutResultAsync(cancellationToken);
        }

        reader.Discard();
        return ValueTask.FromException(Refusal());
    }

    /// <summary>Throws if the node has not been started, because the call would never complete.</summary>
    private void RequireStarted()
    {
        if (Volatile.Read(ref _started) == 0)
        {
            throw new InvalidOperationException($"Node {Id} is not started yet: call {nameof(Start)} first, or wait until the application that hosts it has started.");
        }
    }

    private Exception Refusal() => IsStopping ? new RaftStoppedException(StopReason) : new ProposalDroppedException(ProposalStatus.Overloaded);

    private async ValueTask<ProposalResult> ProposeTracedAsync(ReadOnlyMemory<byte> command, bool mayBeForwarded, CancellationToken cancellationToken)
    {
        using Activity? span = StartSpan("raft.propose");
        try
        {
            // If the sampler declined the span, the caller's own context travels, so that the leader sees the same sampling decision.
            Activity? parent = span ?? Activity.Current;
            ProposalResult result = await PostProposal(command, mayBeForwarded, parent, cancellationToken).ConfigureAwait(false);
            EndSpan(span, result);
            return result;
        }
        catch (Exception error)
        {
            EndSpan(span, error);
            throw;
        }
    }

    /// <summary>
    /// Reports the leader's span of a forwarded command. As a task of its own, it changes neither the loop's current span nor the answer,
    /// even if a listener throws.
    /// </summary>
    private async Task TraceForwardedAsync(NodeId asker, ActivityContext parent, Task<ProposalResult> outcome)
    {
        using Activity? span = StartSpan("raft.propose.forwarded", ActivityKind.Server, parent);
        span?.SetTag(RaftDiagnostics.PeerTag, asker.ToString());
        try
        {
            EndSpan(span, await outcome.ConfigureAwait(false));
        }
        catch (Exception error)
        {
            EndSpan(span, error);
        }
    }

    private async ValueTask ReadTracedAsync(ReadConsistency consistency, CancellationToken cancellationToken)
    {
        using Activity? span = StartSpan("raft.read_barrier");
        span?.SetTag(RaftDiagnostics.ConsistencyTag, consistency.ToString());
        try
        {
            await ReadUntraced(consistency, cancellationToken).ConfigureAwait(false);
        }
        catch (Exception error)
        {
            EndSpan(span, error);
            throw;
        }
    }

    private Activity? StartSpan(string name, ActivityKind kind = ActivityKind.Internal, ActivityContext parent = default)
    {
        Activity? span = RaftDiagnostics.Source.StartActivity(name, kind, parent);
        if (span is not null)
        {
            foreach ((string key, object? value) in _metrics.Tags)
            {
                span.SetTag(key, value);
            }
        }

        return span;
    }

    private static void EndSpan(Activity? span, in ProposalResult result)
        => span?.SetTag("raft.term", (long)result.Term).SetTag("raft.log.index", (long)result.Index);

    private static void EndSpan(Activity? span, Exception error)
        => span?.SetTag("error.type", error.GetType().FullName).SetStatus(ActivityStatusCode.Error, error.Message);
}
