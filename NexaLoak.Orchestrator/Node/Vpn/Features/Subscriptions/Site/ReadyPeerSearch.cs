namespace NexaLoak.Orchestrator.Features.Subscriptions.Site;

/// <summary>Finds a voter that has a leader. Requests share a search, so that not each waits for unreachable voters. Thread-safe.</summary>
internal sealed class ReadyPeerSearch(TimeProvider time)
{
    private static readonly TimeSpan MaxAge = TimeSpan.FromSeconds(10);

    private readonly Lock _lock = new();
    private Task<string?>? _search;
    private long _started;

    /// <summary>The first peer that answers that it is ready; <c>null</c> if none does.</summary>
    public Task<string?> FindAsync(IEnumerable<string> peers, Func<string, Task<bool>> isReady)
    {
        lock (_lock)
        {
            if (_search is null || time.GetElapsedTime(_started) > MaxAge)
            {
                (_search, _started) = (SearchAsync(peers, isReady), time.GetTimestamp());
            }

            return _search;
        }
    }

    private static async Task<string?> SearchAsync(IEnumerable<string> peers, Func<string, Task<bool>> isReady)
    {
        await foreach (Task<string?> answer in Task.WhenEach(peers.Select(async peer => await isReady(peer) ? peer : null)))
        {
            if (await answer is { } ready)
            {
                return ready;
            }
        }

        return null;
    }
}
