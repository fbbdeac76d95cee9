using Raft.Core.Groups.Catalog;
using Raft.Core.Log;
using Raft.Core.Node.Snapshots;
using Raft.Core.Storage;

namespace Raft.Core.Groups.Backup;

/// <summary>Reads the catalog from the storage of a stopped node.</summary>
internal static class StoredCatalog
{
    private const long BatchBytes = 1 << 20;

    /// <summary>The catalog after the whole log, because a recovery commits all of it.</summary>
    public static CatalogState Read(IRaftStorage storage)
    {
        RecoveredState stored = storage.Recovered;
        var catalog = new GroupCatalog();

        // A witness's snapshot is empty.
        if (stored.Snapshot is { Size: > 0 } snapshot)
        {
            using Stream content = storage.OpenSnapshot(snapshot);
            using var input = new SnapshotInput(content);
            input.ReadVersion(snapshot);
            catalog.Restore(input);
            input.ReadRest();
        }

        List<Entry> entries = [];
        for (ulong next = (stored.Snapshot?.Id.Index ?? 0) + 1; next <= stored.LastIndex; next += (ulong)entries.Count)
        {
            entries.Clear();
            storage.Read(next, stored.LastIndex, BatchBytes, entries);
            foreach (Entry command in entries.Where(static entry => entry.Type == EntryType.Command))
            {
                catalog.Apply(command);
            }
        }

        return catalog.State;
    }
}
