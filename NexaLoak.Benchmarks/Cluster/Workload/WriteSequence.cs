namespace NexaLoak.Benchmarks.Cluster.Workload;

/// <summary>
/// The writes that every system gets. They visit all keys equally often, in a scattered order. For a sample of keys, the sequence remembers
/// which acknowledged writes can be the last. Thread-safe.
/// </summary>
internal sealed class WriteSequence(int keys)
{
    private const int SampledKeys = 256;

    /// <summary>A prime above any number of keys, so that no key repeats before all have been visited.</summary>
    private const ulong Stride = 2_654_435_761;

    /// <summary>By key: each write that can be the last, and the newest write that had begun when it was acknowledged.</summary>
    private readonly List<(Write Write, long Newest)>[] _candidates =
    [
        .. Enumerable.Range(0, Math.Min(keys, SampledKeys)).Select(static _ => new List<(Write, long)>()),
    ];

    private long _newest;

    /// <summary>Call it before the write is sent.</summary>
    public Write Next()
    {
        long number = Interlocked.Increment(ref _newest);
        return new Write((int)((ulong)(number - 1) * Stride % (ulong)keys), number);
    }

    /// <summary>A write replaces those that were acknowledged before it began. Concurrent writes can take effect in any order.</summary>
    public void Acknowledge(Write write)
    {
        if (IsSampled(write))
        {
            Record(write);
        }
    }

    /// <summary>Sends the next write, and records its acknowledgement.</summary>
    public ValueTask<bool> SendAsync(IWriteTarget target)
    {
        Write write = Next();
        return IsSampled(write) ? SendSampledAsync(target, write) : target.WriteAsync(write);
    }

    /// <summary>Reads the sampled keys that were written. Call it after all writes have been acknowledged.</summary>
    public async Task<Verification> VerifyAsync(Func<int, Task<string?>> read, Func<Write, string> valueOf)
    {
        var result = new Verification(0, 0);
        foreach (List<(Write Write, long Newest)> candidates in _candidates.Where(static candidates => candidates is not []))
        {
            string? value = await read(candidates[0].Write.Key);
            result = result.Add(candidates.Exists(candidate => valueOf(candidate.Write) == value));
        }

        return result;
    }

    private bool IsSampled(Write write) => write.Key < _candidates.Length;

    private async ValueTask<bool> SendSampledAsync(IWriteTarget target, Write write)
    {
        bool isAcknowledged = await target.WriteAsync(write).ConfigureAwait(false);
        if (isAcknowledged)
        {
            Acknowledge(write);
        }

        return isAcknowledged;
    }

    private void Record(Write write)
    {
        List<(Write Write, long Newest)> candidates = _candidates[write.Key];
        lock (candidates)
        {
            candidates.RemoveAll(earlier => earlier.Newest < write.Number);
            candidates.Add((write, Volatile.Read(ref _newest)));
        }
    }
}
