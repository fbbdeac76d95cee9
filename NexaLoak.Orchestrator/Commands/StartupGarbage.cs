namespace NexaLoak.Orchestrator.Commands;

/// <summary>Returns the memory that a node's start has used. An idle node allocates too little to cause a full collection.</summary>
internal static class StartupGarbage
{
    // The collection pauses the node. With a larger heap it could outlast a heartbeat, and such a node collects by itself.
    private const long MaxHeapBytes = 32 << 20;

    private static readonly TimeSpan Delay = TimeSpan.FromSeconds(30);

    /// <summary>Schedules one collection. Disposing the result cancels it.</summary>
    public static IDisposable ReleaseSoon() => TimeProvider.System.CreateTimer(_ => Release(), null, Delay, Timeout.InfiniteTimeSpan);

    private static void Release()
    {
        if (GC.GetTotalMemory(forceFullCollection: false) < MaxHeapBytes)
        {
            GC.Collect(GC.MaxGeneration, GCCollectionMode.Aggressive, blocking: true, compacting: true);
        }
    }
}
