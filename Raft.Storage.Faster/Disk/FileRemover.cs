using Microsoft.Extensions.Logging;

namespace Raft.Storage.Faster.Disk;

/// <summary>
/// Deletes files that nothing needs any more, or gives back parts of them, away from the thread that commits, because that takes long for a large file. What
/// can't be deleted or given back does no harm: the next opening does it. A failed sync ends the storage.
/// Thread-safe.
/// </summary>
internal sealed class FileRemover(IDisk disk, SyncFailures failures, ILogger logger) : IDisposable
{
    private readonly Lock _gate = new();
    private readonly List<string> _discarding = [];
    private Task _last = Task.CompletedTask;

    /// <summary>Deletes files soon, in their order.</summary>
    public void RemoveSoon(IReadOnlyList<string> names)
    {
        if (names.Count > 0)
        {
            DoSoon(() => Remove(names));
        }
    }

    /// <summary>Gives the first bytes of a file back soon.</summary>
    public void DiscardSoon(string name, long length)
    {
        if (length > 0)
        {
            lock (_gate)
            {
                _discarding.Add(name);
            }

            DoSoon(() => Discard(name, length));
        }
    }

    /// <summary>Whether a part of a file is yet to be given back.</summary>
    public bool IsDiscarding(string name)
    {
        lock (_gate)
        {
            return _discarding.Contains(name);
        }
    }

    /// <summary>Deletes files now.</summary>
    public void Remove(IReadOnlyList<string> names)
    {
        foreach (string name in names)
        {
            try
            {
                disk.Delete(name);
            }
            catch (SyncFailedException e)
            {
                failures.Report(e);
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                logger.NotDeleted(e, disk.PathOf(name));
            }
        }
    }

    /// <summary>Waits until all that was asked for so far is done.</summary>
    public void WaitUntilIdle() => Volatile.Read(ref _last).Wait();

    public void Dispose() => WaitUntilIdle();

    private void DoSoon(Action work)
    {
        lock (_gate)
        {
            _last = _last.ContinueWith(_ => work(), CancellationToken.None, TaskContinuationOptions.None, TaskScheduler.Default);
        }
    }

    private void Discard(string name, long length)
    {
        try
        {
            disk.Discard(name, length);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            logger.NotDiscarded(e, length, disk.PathOf(name));
        }

        lock (_gate)
        {
            _discarding.Remove(name);
        }
    }
}
