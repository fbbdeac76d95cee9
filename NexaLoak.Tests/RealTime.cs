using Raft.Core.Node;

namespace NexaLoak.Tests;

/// <summary>Settings for Raft nodes that run on the system's clock.</summary>
internal static class RealTime
{
    /// <summary>
    /// Gives an election timeout of 0.6 s. On a loaded machine the test process stalls for tenths of a second, and a shorter timeout
    /// then causes elections that a test does not expect.
    /// </summary>
    public static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(60);

    /// <summary>For nodes on real disks, whose slow syncs must cause no election. The first election does not wait longer.</summary>
    public static RaftNodeOptions ToleratingSlowDisks(RaftNodeOptions options) =>
        options with
        {
            Raft = options.Raft with { ElectionTicks = 50 },
            MaxWriteStallTicks = int.MaxValue,
            MaxSlowDiskTicks = 0,
        };
}
