using Microsoft.Extensions.Logging.Abstractions;
using Raft.Core.Storage.Conformance;
using Raft.Storage.Faster;

namespace NexaLoak.Tests.Storage;

/// <summary>A storage on a simulated disk, with pages and segments so small that a few entries fill them.</summary>
internal static class SmallStorage
{
    public static readonly FasterStorageOptions Options = new()
    {
        Directory = "/simulated",
        PageBytes = 4 << 10,
        MemoryBytes = 8 << 10,
        SegmentBytes = 8 << 10,
    };

    public static StorageSession OpenSession(SimulatedDisk disk) => new(FasterRaftStorage.OpenOn(disk, Options, NullLogger.Instance));
}
