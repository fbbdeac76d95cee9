namespace Raft.Storage.Faster.Disk;

/// <summary>
/// Files that the log has left behind, kept for a while to become its next ones. A disk that takes room back and gives it out again holds up the syncs
/// meanwhile, which a busy log feels. A quiet one does not ask in time, and they are deleted. Thread-safe.
/// </summary>
/// <remarks>
/// A spare keeps its old name, which an opening deletes unread, until it holds nothing but zeros and those are durable. So no crash leaves old records
/// in a file of the log.
/// </remarks>
internal sealed class SpareFiles : IDisposable
{
    /// <summary>What the log fills from one snapshot to the next, at the default sizes.</summary>
    public const int Most = 5;

    /// <summary>How long they wait when none is asked for.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    private readonly Lock _gate = new();
    private readonly List<string> _names = [];
    private readonly IDisk _disk;
    private readonly FileRemover _remover;
    private readonly ITimer _expiry;

    public SpareFiles(IDisk disk, FileRemover remover, TimeProvider time)
    {
        _disk = disk;
        _remover = remover;
        _expiry = time.CreateTimer(_ => Drop(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    /// <summary>Takes closed files that are not needed after a crash.</summary>
    public void Add(IReadOnlyList<string> names)
    {
        lock (_gate)
        {
            if (_names.Count == 0)
            {
                _expiry.Change(Patience, Timeout.InfiniteTimeSpan);
            }

            int room = Most - _names.Count;
            _names.AddRange(names.Take(room));
            _remover.RemoveSoon([.. names.Skip(room)]);
        }
    }

    /// <summary>Does what <see cref="IDisk.Begin"/> does, with a spare of that length; <c>null</c> when there is none.</summary>
    public INewFile? Begin(string name, long length)
    {
        if (Take() is not { } spare)
        {
            return null;
        }

        IDiskFile file = _disk.Open(spare);
        return new ZeroedFile(file, length, Rename, () => _remover.Remove([spare]));

        IDiskFile Rename()
        {
            file.Dispose();
            _disk.Rename(spare, name);
            _disk.SyncDirectory();
            return _disk.Open(name);
        }
    }

    /// <summary>Deletes all of them, and returns when their room is free.</summary>
    public void MakeRoom()
    {
        Drop();
        _remover.WaitUntilIdle();
    }

    public void Dispose()
    {
        _expiry.Dispose();
        Drop();
    }

    private string? Take()
    {
        lock (_gate)
        {
            // A hole that is still to be made in one of them must not come when it holds the log again.
            if (_names is not [string oldest, ..] || _remover.IsDiscarding(oldest))
            {
                return null;
            }

            _names.RemoveAt(0);
            _expiry.Change(Patience, Timeout.InfiniteTimeSpan);
            return oldest;
        }
    }

    private void Drop()
    {
        lock (_gate)
        {
            _remover.RemoveSoon([.. _names]);
            _names.Clear();
        }
    }
}
