using System.Net.Sockets;
using Raft.Core.Consensus;
using Raft.Core.Node;

namespace Raft.Core.Sessions;

/// <summary>
/// Retries one command until the cluster responds or the time limit expires. For commands that are safe to repeat. Thread-safe.
/// </summary>
internal sealed class SessionSender
{
    /// <summary><c>null</c> in a process without a node.</summary>
    private readonly IRaft? _raft;
    private readonly RemoteAttempt? _send;

    /// <exception cref="System.ComponentModel.DataAnnotations.ValidationException">An option is out of its bounds.</exception>
    public SessionSender(IRaft raft, RaftSessionOptions? options, TimeProvider? time)
        : this(options, time)
        => _raft = raft ?? throw new ArgumentNullException(nameof(raft));

    public SessionSender(CommandSender send, RaftSessionOptions? options, TimeProvider? time)
        : this(options, time)
    {
        ArgumentNullException.ThrowIfNull(send);
        _send = (command, _, _, cancellationToken) => send(command, cancellationToken);
    }

    public SessionSender(HttpClient http, Uri[] endpoints, RaftSessionOptions? options, TimeProvider? time)
        : this(options, time)
        => _send = new HttpCommandSender(http, endpoints, Time).SendAsync;

    private SessionSender(RaftSessionOptions? options, TimeProvider? time)
    {
        Options = options ?? new RaftSessionOptions();
        Options.Validate();
        Time = time ?? TimeProvider.System;
    }

    /// <inheritdoc cref="HttpCommandSender.SendAsync"/>
    private delegate ValueTask<ReadOnlyMemory<byte>> RemoteAttempt(
        ReadOnlyMemory<byte> command, TimeSpan retryDelay, Func<bool> tryDuplicate, CancellationToken cancellationToken);

    public RaftSessionOptions Options { get; }

    public TimeProvider Time { get; }

    /// <summary>The node whose <see cref="IRaft.ForwardAsync"/> is a whole attempt; <c>null</c> if commands take another way.</summary>
    public IRaft? Forwarder => Options.Route is null ? _raft : null;

    /// <summary>Sends a command until it is answered.</summary>
    /// <param name="encode">Encodes one attempt.</param>
    /// <param name="take">Handles a reply; returns false if the command must be sent again.</param>
    /// <param name="onUnknown">Called when an attempt ends without a response.</param>
    /// <param name="cancellationToken">Ends the attempts.</param>
    public ValueTask SendAsync(
        Func<byte[]> encode, Func<ReadOnlyMemory<byte>, bool> take, Action? onUnknown, CancellationToken cancellationToken)
    {
        long began = Time.GetTimestamp();
        return RetryAsync(() => TrySendAsync(encode(), take, began, onUnknown, cancellationToken), began, onUnknown, cancellationToken);
    }

    /// <summary>
    /// Makes one attempt; false when the command must be sent again. An attempt that sends a duplicate calls <paramref name="onUnknown"/>,
    /// because a refusal of one copy says nothing about the other.
    /// </summary>
    public async ValueTask<bool> TrySendAsync(
        byte[] command, Func<ReadOnlyMemory<byte>, bool> take, long began, Action? onUnknown, CancellationToken cancellationToken)
        => take(
            _raft is null ? await SendRemotelyAsync(command, began, onUnknown, cancellationToken).ConfigureAwait(false)
            : Options.Route is { } route ? await SendByRouteAsync(_raft, route, command, cancellationToken).ConfigureAwait(false)
            : (await _raft.ForwardAsync(command, cancellationToken).ConfigureAwait(false)).Reply);

    /// <summary>True when a call that began at that timestamp may begin no further attempt.</summary>
    public bool IsOver(long began) => Time.GetElapsedTime(began) >= Options.RetryFor;

    /// <summary>The time left for a call that began at that timestamp, capped at a timer's maximum.</summary>
    public TimeSpan TimeLeft(long began)
        => TimeSpan.FromMilliseconds(Math.Clamp((Options.RetryFor - Time.GetElapsedTime(began)).TotalMilliseconds, 0, int.MaxValue));

    /// <summary>Repeats an attempt until it returns true, or the time of the call that began at <paramref name="began"/> is over.</summary>
    /// <param name="attempt">Makes an attempt.</param>
    /// <param name="began">A timestamp.</param>
    /// <param name="onUnknown">Called when an attempt ends without a response.</param>
    /// <param name="cancellationToken">Ends the attempts.</param>
    /// <param name="first">The outcome of a first attempt that the caller has made.</param>
    public async ValueTask RetryAsync(
        Func<ValueTask<bool>> attempt, long began, Action? onUnknown, CancellationToken cancellationToken, Task<bool>? first = null)
    {
        bool unknown = false;
        for (; ; first = null)
        {
            Exception refusal;
            try
            {
                if (first is null ? await attempt().ConfigureAwait(false) : await first.ConfigureAwait(false))
                {
                    return;
                }

                refusal = new ProposalDroppedException(ProposalStatus.Overloaded);
            }
            catch (OutcomeUnknownException error)
            {
                refusal = error;
                unknown = true;
                onUnknown?.Invoke();
            }
            catch (Exception error) when (error is NotLeaderException or ProposalDroppedException or RaftStoppedException)
            {
                refusal = error;
            }

            if (IsFinal(refusal) || IsOver(began))
            {
                throw unknown ? new OutcomeUnknownException("The command may have been applied by an attempt that ended without an answer.", refusal) : refusal;
            }

            await Task.Delay(Options.RetryDelay, Time, cancellationToken).ConfigureAwait(false);
        }
    }

    private static async ValueTask<ReadOnlyMemory<byte>> SendByRouteAsync(
        IRaft raft, SessionRoute route, byte[] command, CancellationToken cancellationToken)
    {
        try
        {
            return (await raft.ProposeAsync(command, cancellationToken).ConfigureAwait(false)).Reply;
        }
        catch (NotLeaderException elsewhere) when (!elsewhere.Leader.IsNone && elsewhere.Leader != raft.Id)
        {
            return await route(elsewhere.Leader, command, cancellationToken).ConfigureAwait(false);
        }
    }

    private async ValueTask<ReadOnlyMemory<byte>> SendRemotelyAsync(
        byte[] command, long began, Action? onUnknown, CancellationToken cancellationToken)
    {
        try
        {
            return await _send!(command, Options.RetryDelay, TryDuplicate, cancellationToken).ConfigureAwait(false);
        }
        catch (Exception error) when (error is IOException or SocketException or HttpRequestException or TimeoutException
            || (error is OperationCanceledException && !cancellationToken.IsCancellationRequested))
        {
            throw new OutcomeUnknownException($"The node did not respond: {error.Message}", error);
        }

        bool TryDuplicate()
        {
            if (IsOver(began))
            {
                return false;
            }

            onUnknown?.Invoke();
            return true;
        }
    }

    /// <summary>Whether another attempt would end in the same way.</summary>
    private bool IsFinal(Exception refusal) => refusal switch
    {
        RaftStoppedException => _raft is not null,
        ProposalDroppedException { Reason: ProposalStatus.TooLarge or ProposalStatus.UnsupportedVersion } => true,
        NotLeaderException { Leader: var leader } => _raft is not null && Options.Route is null && !leader.IsNone && leader != _raft.Id,
        _ => false,
    };
}
