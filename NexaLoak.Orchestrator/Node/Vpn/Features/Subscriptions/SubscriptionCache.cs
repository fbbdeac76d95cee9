namespace NexaLoak.Orchestrator.Features.Subscriptions;

/// <summary>Keeps the most recently stored subscriptions in memory, within a size limit. Thread-safe.</summary>
/// <param name="maxBytes">The limit; the oldest entries are evicted first.</param>
internal sealed class SubscriptionCache(long maxBytes = 16 << 20)
{
    // An estimate for the entry's objects, its key and its credentials.
    private const int EntryOverheadBytes = 1024;

    private readonly Lock _gate = new();
    private readonly Dictionary<string, LinkedListNode<CachedSubscription>> _byKey = new(StringComparer.Ordinal);
    private readonly LinkedList<CachedSubscription> _oldestFirst = [];
    private long _bytes;

    /// <summary>The entry with a key; <c>null</c> for none.</summary>
    public CachedSubscription? Find(string key)
    {
        lock (_gate)
        {
            return _byKey.GetValueOrDefault(key)?.Value;
        }
    }

    /// <summary>Stores an entry in place of the one with the same key.</summary>
    public void Store(CachedSubscription entry)
    {
        lock (_gate)
        {
            Remove(entry.Key);
            _byKey[entry.Key] = _oldestFirst.AddLast(entry);
            _bytes += SizeOf(entry);
            while (_bytes > maxBytes)
            {
                Remove(_oldestFirst.First!.Value.Key);
            }
        }
    }

    /// <summary>Removes the entry with a key, if there is one.</summary>
    public void Remove(string key)
    {
        lock (_gate)
        {
            if (_byKey.Remove(key, out LinkedListNode<CachedSubscription>? node))
            {
                _oldestFirst.Remove(node);
                _bytes -= SizeOf(node.Value);
            }
        }
    }

    private static long SizeOf(CachedSubscription entry) =>
        EntryOverheadBytes
        + (
            sizeof(char)
            * (
                entry.Key.Length
                + entry.Origin.Length
                + entry.Answer.Body.Length
                + entry.Answer.Headers.Sum(one => one.Key.Length + one.Value.Length)
            )
        );
}
