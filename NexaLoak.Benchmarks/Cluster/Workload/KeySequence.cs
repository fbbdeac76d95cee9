namespace NexaLoak.Benchmarks.Cluster.Workload;

/// <summary>Visits all keys equally often, in a scattered order. Thread-safe.</summary>
internal sealed class KeySequence(int count)
{
    public const string Value = "0123456789abcdef";

    /// <summary>A prime above any count, so that no key repeats before all have been visited.</summary>
    private const ulong Stride = 2_654_435_761;

    private ulong _position;

    public int Count => count;

    public IEnumerable<string> All => Enumerable.Range(0, count).Select(NameOf);

    public string Next() => NameOf((int)(Interlocked.Increment(ref _position) * Stride % (ulong)count));

    private static string NameOf(int key) => $"k{key}";
}
