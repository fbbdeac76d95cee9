using System.Runtime.InteropServices;

namespace NexaLoak.Orchestrator.Processes;

/// <summary>
/// Returns the memory that the start or a burst has used. An idle process allocates too little to cause a full collection, and glibc
/// keeps what OpenSSL has freed.
/// </summary>
internal sealed partial class MemoryTrimmer
{
    // The collection pauses the process. With a larger heap it could outlast a heartbeat, and such a process collects by itself.
    private const long MaxHeapBytes = 64 << 20;
    private const long MinGrowthBytes = 6 << 20;

    // Pools drop their unused buffers only after a while, so one collection is not enough.
    private const int RoundsAfterGrowth = 3;

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(30);

    private long _trimmedBytes;
    private int _roundsLeft;

    /// <summary>Trims until the result is disposed.</summary>
    public static IDisposable Start() => TimeProvider.System.CreateTimer(new MemoryTrimmer().Trim, null, Interval, Interval);

    private void Trim(object? state)
    {
        _roundsLeft = Environment.WorkingSet - _trimmedBytes >= MinGrowthBytes ? RoundsAfterGrowth : Math.Max(_roundsLeft - 1, 0);
        if (_roundsLeft == 0 || GC.GetTotalMemory(forceFullCollection: false) >= MaxHeapBytes)
        {
            return;
        }

        GC.Collect(GC.MaxGeneration, GCCollectionMode.Aggressive, blocking: true, compacting: true);
        if (NativeLibrary.TryGetExport(NativeLibrary.GetMainProgramHandle(), "malloc_trim", out _))
        {
            _ = TrimNativeHeap(0);
        }

        _trimmedBytes = Environment.WorkingSet;
    }

    [LibraryImport("libc", EntryPoint = "malloc_trim")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int TrimNativeHeap(nuint keptBytes);
}
