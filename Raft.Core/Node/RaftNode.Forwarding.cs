using System.Diagnostics;
using Microsoft.Extensions.Logging;
using Raft.Core.Consensus;
using Raft.Core.Log;
using Raft.Core.Membership;
using Raft.Core.Node.Forwarding;
using Raft.Core.Tracing;

namespace Raft.Core.Node;

// Commands that one node passes on to another, and whose reply comes back. The core knows only those that nobody waits for.
public sealed partial class RaftNode
{
    /// <summary>How long a command waits for a leader, and then for its response, in election timeouts.</summary>
    private const int ForwardPatience = 5;

    private readonly ForwardQueue _unsent;
    private readonly ForwardedProposals _forwarded;
    private readonly ForwardDeduplicator _deduplicator = new();
    private ulong? _firstLedTerm;
    private int _owedAnswers;

    /// <inheritdoc/>
    public async ValueTask<ProposalResult> ForwardAsync(ReadOnlyMemory<byte> command, CancellationToken cancellationToken = default)
    {
        long began = _time.GetTimestamp();
        while (AwaitsFounding && !IsStopping && _time.GetElapsedTime(began) < _electionTimeout * ForwardPatience)
        {
            RequireStarted();
            await Scheduler.DelayAsync(_tick, _time, cancellationToken).ConfigureAwait(false);
        }

        bool catchesUp = false;
        while (true)
        {
            try
            {
                if (catchesUp)
                {
                    await ReadUntraced(ReadConsistency.Linearizable, cancellationToken).ConfigureAwait(false);
                }

                return await Propose(command, mayBeForwarded: true, cancellationToken).ConfigureAwait(false);
            }
            catch (ProposalDroppedException refusal) when (refusal.Reason == ProposalStatus.UnsupportedVersion && !catchesUp)
            {
                // This node may not have heard of an activation that has already completed.
                catchesUp = true;
            }
            catch (Exception refusal) when (IsPassing(refusal) && _time.GetElapsedTime(began) < _electionTimeout * ForwardPatience)
            {
                await Scheduler.DelayAsync(_tick, _time, cancellationToken).ConfigureAwait(false);
            }
        }
    }

    private long ForwardTicks => (long)_options.Raft.ElectionTicks * ForwardPatience;

    /// <summary>Whether the command was certainly not applied, and the next leader may accept it.</summary>
    private static bool IsPassing(Exception refusal)
        => refusal is NotLeaderException or ProposalDroppedException { Reason: ProposalStatus.LeadershipTransfer };

    private void AskLeader(ReadOnlyMemory<byte> command, PooledCompletion<ProposalResult> proposer)
    {
        if (!_unsent.TryAdd(new ForwardedCall(command, proposer, _ticksSeen) { TraceContext = TraceContextCodec.Format(proposer.Span) }))
        {
            Refuse(proposer, ProposalOutcome.Dropped, new ProposalDroppedException(ProposalStatus.Overloaded));
        }
    }

    /// <summary>Sends the commands queued in this iteration of the loop, as far as the window allows.</summary>
    private void SendForwarded()
    {
        while (_unsent.Count > 0 && (_core.Leader.IsNone || _core.Leader == Id))
        {
            Refuse(_unsent.Take().Proposer, ProposalOutcome.NotLeader, new NotLeaderException(NodeId.None));
        }

        while (_unsent.Count > 0 && _forwarded.TryTakeBatch(_unsent, _core, MaxBatchBytes, _ticksSeen, out Message batch))
        {
            Send(batch);
        }
    }

    private long MaxBatchBytes => Math.Min(_options.Raft.MaxAppendBytes, _transport.MaxEntriesBytes);

    private void ExpireForwarded()
    {
        // A command that is sent keeps at least half of its time for the answer, and more while the leader answers slowly.
        long reserved = Math.Clamp(3 * _forwarded.AnswerTicks, ForwardTicks / 2, ForwardTicks);
        while (_unsent.HasOlderThan(_ticksSeen - (ForwardTicks - reserved)))
        {
            Refuse(_unsent.Take().Proposer, ProposalOutcome.Dropped, new ProposalDroppedException(ProposalStatus.Overloaded));
        }

        _forwarded.GiveUpFormerLeaders(_core.Leader, silentSince: _ticksSeen - _options.Raft.ElectionTicks);
        _forwarded.GiveUpOlderThan(_ticksSeen - ForwardTicks);
    }

    /// <summary>Handles a forwarded proposal or its response. Returns false for any other message.</summary>
    private bool TakeForwarded(in Message message)
    {
        _forwarded.OnContact(message.From, _ticksSeen);
        switch (message.Type)
        {
            case MessageType.ForwardedProposal when message.To == Id:
                ReadOnlySpan<byte> contexts = RaftDiagnostics.Source.HasListeners() ? message.TraceContexts.Span : default;
                for (int i = 0; i < message.Entries.Length; i++)
                {
                    TakeForwarded(message, i, TraceContextCodec.ReadNext(ref contexts));
                }

                return true;
            case MessageType.ProposalResponse:
                _forwarded.OnAnswer(message, _ticksSeen);
                return true;
            default:
                return false;
        }
    }

    private void TakeForwarded(in Message message, int position, in ActivityContext parent)
    {
        Entry entry = message.Entries.Span[position];
        if (message.ReadContext == 0)
        {
            if (entry.Type == EntryType.Command && _core.Role == Role.Leader && IsSupported(entry.Payload))
            {
                Propose(entry.Payload, proposer: null, mayBeForwarded: false);
            }

            return;
        }

        // An earlier process of this node may have appended a command for one of its terms, so no answer to that would be certain.
        ulong number = message.ReadContext + (ulong)position;
        if ((message.LogTerm != 0 && !(message.LogTerm >= _firstLedTerm)) || !_deduplicator.IsNew(message.From, number))
        {
            return;
        }

        PooledCompletion<ProposalResult> proposer = _proposers.Rent(_metrics.ProposalStart());
        _owedAnswers++;
        ValueTask<ProposalResult> outcome = proposer.WaitAsync(CancellationToken.None);
        _ = AnswerAsync(message.From, number, parent == default ? outcome : TraceForwarded(message.From, parent, outcome.AsTask()));
        if (message.LogTerm != 0 && message.LogTerm != _core.Term)
        {
            Refuse(proposer, ProposalOutcome.NotLeader, new NotLeaderException(_core.Leader));
        }
        else if (_core.Role == Role.Leader && !IsSupported(entry.Payload))
        {
            Refuse(proposer, ProposalOutcome.Dropped, new ProposalDroppedException(ProposalStatus.UnsupportedVersion));
        }
        else
        {
            Propose(entry.Payload, proposer, mayBeForwarded: false);
        }
    }

    /// <summary>The application's code runs in the node's loop here, so its exception must not stop the node.</summary>
    private bool IsSupported(ReadOnlyMemory<byte> forwarded)
    {
        try
        {
            return _versions.Admits(forwarded, _core.Configuration);
        }
        catch (Exception error)
        {
            LogVersionCheckFailed(error);
            return false;
        }
    }

    private ValueTask<ProposalResult> TraceForwarded(NodeId asker, in ActivityContext parent, Task<ProposalResult> outcome)
    {
        _ = TraceForwardedAsync(asker, parent, outcome);
        return new ValueTask<ProposalResult>(outcome);
    }

    private async Task AnswerAsync(NodeId asker, ulong number, ValueTask<ProposalResult> outcome)
    {
        var answer = new Message
        {
            Type = MessageType.ProposalResponse, From = Id, To = asker, ReadContext = number, AcceptsBatches = true,
        };
        try
        {
            ProposalResult result = await outcome.ConfigureAwait(false);
            answer = answer with { LogIndex = result.Index, LogTerm = result.Term };
            answer = result.Reply.Length <= MaxPayloadBytes
                ? answer with { Entries = new[] { new Entry(0, 0, EntryType.Command, result.Reply) } }
                : answer with { Reject = true };
        }
        catch (NotLeaderException)
        {
            answer = answer with { Reject = true, RejectHint = (ulong)ProposalStatus.NotLeader };
        }
        catch (ProposalDroppedException refusal)
        {
            answer = answer with { Reject = true, RejectHint = (ulong)refusal.Reason };
        }
        catch (Exception error) when (error is OutcomeUnknownException or RaftStoppedException)
        {
            answer = answer with { Reject = true };
        }

        _mailbox.PostNotice(() =>
        {
            _owedAnswers--;
            Send(answer);
        });
    }

    [LoggerMessage(Level = LogLevel.Error, Message = "GetRequiredVersion threw on a forwarded command, so the command is refused")]
    private partial void LogVersionCheckFailed(Exception error);
}
