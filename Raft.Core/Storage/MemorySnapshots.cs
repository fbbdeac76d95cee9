namespace Raft.Core.Storage;

/// <summary>The sealed snapshots of a <see cref="MemoryStorage"/>. Thread-safe.</summary>
internal sealed class MemorySnapshots
{
    private readonly Lock _lock = new();
    private readonly Dictionary<SnapshotMetadata, byte[]> _sealed = [];

    /// <summary>Whether a snapshot exists.</summary>
    public bool Contains(SnapshotMetadata snapshot)
    {
        lock (_lock)
        {
            return _sealed.ContainsKey(snapshot);
        }
    }

    /// <summary>Adds a sealed snapshot.</summary>
    public void Add(SnapshotMetadata snapshot, byte[] content)
    {
        lock (_lock)
        {
            _sealed[snapshot] = content;
        }
    }

    /// <summary>
    /// Removes the snapshots that <paramref name="newest"/> replaces. A later one that no write has referenced yet is kept.
    /// </summary>
    public void Supersede(SnapshotMetadata newest) => Forget(snapshot => snapshot.Id.Index <= newest.Id.Index && snapshot != newest);

    /// <summary>Removes all snapshots but one.</summary>
    public void ForgetOthers(SnapshotMetadata? kept) => Forget(snapshot => snapshot != kept);

    /// <summary>Opens a sealed snapshot for <see cref="IRaftStorage.OpenSnapshot"/>.</summary>
    public Stream Open(SnapshotMetadata snapshot)
    {
        lock (_lock)
        {
            return _sealed.TryGetValue(snapshot, out byte[]? content)
                ? new MemoryStream(content, writable: false)
                : throw new FileNotFoundException($"Snapshot {snapshot.Id} does not exist, or a newer one has replaced it.");
        }
    }

    private void Forget(Predicate<SnapshotMetadata> match)
    {
        lock (_lock)
        {
            foreach (SnapshotMetadata snapshot in _sealed.Keys.Where(key => match(key)).ToList())
            {
                _sealed.Remove(snapshot);
            }
        }
    }
}
