using Raft.Jepsen.Serving;
using Raft.Jepsen.Workloads;

namespace Raft.Jepsen.Running.Clients;

/// <summary>Counts the responses to clients with a status of 5xx, except 503 and 504, which faults cause. Thread-safe.</summary>
internal sealed class ServerErrors
{
    private long _count;
    private string? _first;

    public long Count => Interlocked.Read(ref _count);

    /// <summary>The first one, with its request; <c>null</c> if there was none.</summary>
    public string? First => Volatile.Read(ref _first);

    public void Note(StoreAnswer? response, Func<string> request)
    {
        if (response is { Status: >= 500 and not (503 or 504) })
        {
            Interlocked.CompareExchange(ref _first, $"{request()} -> {Answer.Describe(response)}", null);
            Interlocked.Increment(ref _count);
        }
    }
}
