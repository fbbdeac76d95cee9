using Raft.Core.Membership;
using Raft.Core.Node;

namespace Raft.Core.Sessions;

/// <summary>
/// Proposes commands with retries, and has each applied at most once. It opens a <see cref="RaftSession"/> for the first command, and
/// another when that has expired. Use one instance for the whole application. Thread-safe; commands may be concurrent.
/// </summary>
public sealed class RaftClient : IAsyncDisposable
{
    private readonly Lock _gate = new();
    private readonly CancellationTokenSource _stop = new();
    private readonly Lazy<SessionSender> _sender;
    private Task<RaftSession>? _session;

    /// <summary>Creates a client in a process that has a node.</summary>
    /// <param name="raft">The node.</param>
    /// <param name="options">How to reach the leader, and how long to retry.</param>
    /// <param name="time">Times the retries; the system clock by default.</param>
    public RaftClient(IRaft raft, RaftSessionOptions? options = null, TimeProvider? time = null)
        => _sender = new(() => new SessionSender(raft, options, time));

    internal RaftClient(SessionSender sender) => _sender = new(sender);

    private SessionSender Sender => _sender.Value;

    /// <summary>Creates a client outside the cluster that uses your own protocol. It sends nothing before the first command.</summary>
    /// <param name="send">Makes one attempt.</param>
    /// <param name="options">How long to retry. <see cref="RaftSessionOptions.Route"/> is not used.</param>
    /// <param name="time">Times the retries; the system clock by default.</param>
    public static RaftClient Connect(CommandSender send, RaftSessionOptions? options = null, TimeProvider? time = null)
        => new(new SessionSender(send, options, time));

    /// <summary>Creates a client outside the cluster that uses HTTP. It retries at the next node after a connection error, a
    /// server error or a second of silence. A status such as 401 or 404 ends the call if every URL answers with one.</summary>
    /// <param name="http">Carries the credentials. The caller disposes it.</param>
    /// <param name="endpoints">The URLs of <c>MapRaftCommands</c> on the nodes, or one URL for all of them.</param>
    /// <param name="options">How long to retry.</param>
    public static RaftClient Connect(HttpClient http, IEnumerable<Uri> endpoints, RaftSessionOptions? options = null)
    {
        ArgumentNullException.ThrowIfNull(http);
        return endpoints.ToArray() is { Length: > 0 } all
            ? new(new SessionSender(http, all, options, time: null))
            : throw new ArgumentException("Give the URL of at least one node.", nameof(endpoints));
    }

    /// <inheritdoc cref="RaftSession.ProposeAsync(ReadOnlyMemory{byte}, CancellationToken)"/>
    /// <remarks><see cref="RaftSessionOptions.RetryFor"/> counts from the call, and includes the opening of a session.</remarks>
    /// <exception cref="SessionExpiredException">The session has expired, and an earlier attempt may have applied the command.</exception>
    public async ValueTask<ReadOnlyMemory<byte>> ProposeAsync(ReadOnlyMemory<byte> command, CancellationToken cancellationToken = default)
    {
        long began = Sender.Time.GetTimestamp();
        while (true)
        {
            RaftSession session = Volatile.Read(ref _session) is { IsCompletedSuccessfully: true, Result: { IsExpired: false } open }
                ? open
                : await OpenAsync(began, cancellationToken).ConfigureAwait(false);
            try
            {
                return await session.ProposeAsync(command, began, cancellationToken).ConfigureAwait(false);
            }
            catch (SessionExpiredException expired) when (!expired.OutcomeUnknown && !Sender.IsOver(began))
            {
                // The command was certainly not carried out, so another session may have it.
            }
        }
    }

    /// <summary>Stops the keep-alive; the session then expires. Call it once no command is in progress.</summary>
    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync().ConfigureAwait(false);
        if (Volatile.Read(ref _session) is not { } opening)
        {
            return;
        }

        // The callers of an opening that failed have been told.
        await ((Task)opening).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (opening.IsCompletedSuccessfully)
        {
            await opening.Result.DisposeAsync().ConfigureAwait(false);
        }
    }

    /// <summary>Replaces disposal once the node has stopped, so that callers who still have the client get the node's exception.</summary>
    internal async Task EndKeepAliveAsync()
    {
        if (Volatile.Read(ref _session) is { } opening)
        {
            await ((Task)opening).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await (opening.IsCompletedSuccessfully ? opening.Result.EndKeepAliveAsync() : Task.CompletedTask).ConfigureAwait(false);
        }
    }

    /// <summary>Concurrent callers share each attempt, and each has its own deadline.</summary>
    private async ValueTask<RaftSession> OpenAsync(long began, CancellationToken cancellationToken)
    {
        RaftSession? session = null;
        bool isFirst = true;
        try
        {
            await Sender.RetryAsync(TryOpenAsync, began, onUnknown: null, cancellationToken).ConfigureAwait(false);
            return session!;
        }
        catch (Exception error) when (error is OutcomeUnknownException or TimeoutException)
        {
            throw new NotLeaderException(NodeId.None, "No leader opened a session in time, so the command was not sent.", error);
        }

        // However short the time is, the first attempt gets its chance.
        async ValueTask<bool> TryOpenAsync()
        {
            TimeSpan limit = isFirst ? Timeout.InfiniteTimeSpan : Sender.TimeLeft(began);
            isFirst = false;
            session = await SharedAttempt().WaitAsync(limit, Sender.Time, cancellationToken).ConfigureAwait(false);
            return true;
        }
    }

    private Task<RaftSession> SharedAttempt()
    {
        lock (_gate)
        {
            // One that has expired needs no end: other commands may still hear from it that it has.
            bool isUsable = _session is { IsCompleted: false } or { IsCompletedSuccessfully: true, Result.IsExpired: false };
            return isUsable ? _session! : _session = RaftSession.OpenOnceAsync(Sender, _stop.Token);
        }
    }
}
