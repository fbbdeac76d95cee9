namespace Raft.Core.Sessions;

/// <summary>
/// Closes the idle connections to a URL after a failure, because all of them may lead to the failed node. An <see cref="HttpClient"/> has
/// no call for that, so each connection is used up by an OPTIONS request that closes it. Thread-safe.
/// </summary>
internal sealed class PooledConnections(HttpClient http, Uri endpoint, TimeProvider time)
{
    /// <summary>An allowance for connections that the application's own requests opened. The second round adds it.</summary>
    private const int ForeignConnections = 60;

    private static readonly TimeSpan MinInterval = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan HeadStart = TimeSpan.FromMilliseconds(20);

    private readonly Lock _gate = new();
    private int _idle;
    private int _rounds;
    private long? _lastRound;
    private volatile bool _isSuspect;

    public void Suspect() => _isSuspect = true;

    /// <summary>Call it before each request. Cancelling the token later closes the connections that are silent.</summary>
    public Task PrepareAsync(CancellationToken cancellationToken)
    {
        int stale = TakeStale();
        for (int i = 0; i < stale; i++)
        {
            _ = CloseOneAsync(cancellationToken);
        }

        return stale == 0 ? Task.CompletedTask : Task.Delay(HeadStart, time, cancellationToken);
    }

    public void OnResponse(HttpResponseMessage response)
    {
        lock (_gate)
        {
            _idle += response.Headers.ConnectionClose == true ? 0 : 1;
            if (response.IsSuccessStatusCode)
            {
                (_isSuspect, _rounds) = (false, 0);
            }
        }
    }

    private int TakeStale()
    {
        lock (_gate)
        {
            if (!_isSuspect || (_lastRound is { } last && time.GetElapsedTime(last) < MinInterval))
            {
                _idle = Math.Max(0, _idle - 1);
                return 0;
            }

            int stale = _idle + (++_rounds == 2 ? ForeignConnections : 0);
            (_idle, _isSuspect, _lastRound) = (0, false, time.GetTimestamp());
            return stale;
        }
    }

    /// <summary>An error closes the connection too, and the command that follows reports any lasting one.</summary>
    private async Task CloseOneAsync(CancellationToken cancellationToken)
    {
        using var request = new HttpRequestMessage(HttpMethod.Options, endpoint) { Headers = { ConnectionClose = true } };
        Task<HttpResponseMessage> sent = http.SendAsync(request, cancellationToken);
        await ((Task)sent).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        using HttpResponseMessage? response = sent.IsCompletedSuccessfully ? await sent.ConfigureAwait(false) : null;
    }
}
