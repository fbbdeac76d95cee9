using Raft.Core.Replication;

namespace Raft.Core.Consensus;

// Which entries stay in memory. Entries that are dropped early never reach the garbage collector's older generations.
public sealed partial class RaftCore
{
    // A follower that becomes the leader sends these to its peers without reading the disk.
    private const long SpareCacheBytes = 256 << 10;

    private void TrimCache()
    {
        _log.Evict(_options.LogCacheBytes);
        ulong consumed = _applied ?? 0;
        for (int i = 0; i < _progress.Count; i++)
        {
            Progress progress = _progress.GetValueAtIndex(i);
            consumed = Math.Min(consumed, progress.Match);
        }

        _log.Evict(SpareCacheBytes, upTo: consumed);
    }
}
