using Raft.Core.Node;
using Raft.Core.Node.Versions;

namespace Raft.Core.Sessions;

/// <summary>
/// Posts a command to the node that answered last. If that is silent, it also posts it to the next, and returns the first reply. Earlier
/// requests stay open, so that a cluster that is only slow still answers. Thread-safe.
/// </summary>
internal sealed class HttpCommandSender(HttpClient http, Uri[] endpoints, TimeProvider time)
{
    /// <summary>A large command gets time for its upload at this rate, so that copies do not compete for a slow link.</summary>
    private const double SlowBytesPerSecond = 100_000;

    private const double MinSilenceSeconds = 1;
    private const double MaxSilenceSeconds = 3;

    /// <summary>The default timeout of an <see cref="HttpClient"/> would spend a call's whole retry time on one attempt.</summary>
    private static readonly TimeSpan AttemptTimeout = TimeSpan.FromSeconds(10);

    private readonly HttpRoute[] _routes = HttpRoute.For(http, endpoints, time);
    private readonly int _urlCount = endpoints.Distinct().Count() == 1 ? 1 : endpoints.Length;
    private int _current;
    private double _latencySeconds;

    /// <param name="command">A session command, which is safe to send twice.</param>
    /// <param name="retryDelay">The pause after a failed request.</param>
    /// <param name="tryDuplicate">Called before each further request, which is not sent if it returns false.</param>
    /// <param name="cancellationToken">Ends all requests.</param>
    public async ValueTask<ReadOnlyMemory<byte>> SendAsync(
        ReadOnlyMemory<byte> command,
        TimeSpan retryDelay,
        Func<bool> tryDuplicate,
        CancellationToken cancellationToken
    )
    {
        using var timeout = new CancellationTokenSource(AttemptTimeout, time);
        using var end = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, timeout.Token);
        int route = Volatile.Read(ref _current);
        Task due = Task.Delay(SilenceLimit(command), time, end.Token);
        List<Task<byte[]>> open = [PostAsync(route, command, end.Token)];
        string[] rejections = [];
        try
        {
            while (true)
            {
                if (await Task.WhenAny([.. open, due]).ConfigureAwait(false) is Task<byte[]> ended)
                {
                    open.Remove(ended);
                    if (
                        open.Count == 0
                        && ended.Exception?.InnerException is InvalidOperationException rejection and not ObjectDisposedException
                    )
                    {
                        rejections = [.. rejections, rejection.Message];
                        if (rejections.Length == _urlCount)
                        {
                            throw new InvalidOperationException(string.Join(' ', rejections), rejection);
                        }

                        // That URL has not proposed the command, so this request is not a duplicate.
                        due = Task.Delay(SilenceLimit(command), time, end.Token);
                        open.Add(PostAsync(route = Leave(route), command, end.Token));
                        continue;
                    }

                    if (ended.IsCompletedSuccessfully || ended.Exception?.InnerException is ProposalDroppedException || open.Count == 0)
                    {
                        return await ended.ConfigureAwait(false);
                    }

                    due = Task.Delay(retryDelay, time, end.Token);
                    continue;
                }

                await due.ConfigureAwait(false);
                due = Task.Delay(SilenceLimit(command), time, end.Token);
                if (tryDuplicate())
                {
                    open.Add(PostAsync(route = Leave(route), command, end.Token));
                }
            }
        }
        catch (Exception error) when (MayDependOnNode(error))
        {
            Leave(route);
            if (rejections.Length > 0 && error is HttpRequestException or OutcomeUnknownException)
            {
                // A node that is down must not hide that the others reject the credentials.
                throw new OutcomeUnknownException(string.Join(' ', [error.Message, .. rejections]), error);
            }

            throw;
        }
        finally
        {
            end.Cancel();
            open.ForEach(static abandoned => _ = ObserveAsync(abandoned));
        }
    }

    /// <summary>After a faulty update, one node may be unable to read a command that the others accept.</summary>
    private static bool MayDependOnNode(Exception error) =>
        error is not ProposalDroppedException || error.Message.Contains(VersionGate.Unreadable, StringComparison.Ordinal);

    private static async Task ObserveAsync(Task abandoned) => await abandoned.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

    /// <summary>Grows while replies are slow, because duplicates would add to an overload.</summary>
    private TimeSpan SilenceLimit(ReadOnlyMemory<byte> command) =>
        TimeSpan.FromSeconds(
            Math.Clamp(2 * Volatile.Read(ref _latencySeconds), MinSilenceSeconds, MaxSilenceSeconds) + (command.Length / SlowBytesPerSecond)
        );

    private int Leave(int route)
    {
        int next = (route + 1) % _routes.Length;
        _routes[route].Suspect();
        Interlocked.CompareExchange(ref _current, next, route);
        return next;
    }

    private async Task<byte[]> PostAsync(int route, ReadOnlyMemory<byte> command, CancellationToken cancellationToken)
    {
        long began = time.GetTimestamp();
        byte[] reply = await _routes[route].PostAsync(command, cancellationToken).ConfigureAwait(false);

        // A moving average, so that one election does not delay the next failover.
        Volatile.Write(ref _latencySeconds, double.Lerp(Volatile.Read(ref _latencySeconds), time.GetElapsedTime(began).TotalSeconds, 0.2));
        Volatile.Write(ref _current, route);
        return reply;
    }
}
