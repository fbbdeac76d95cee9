using Raft.Storage.Faster.Format;
using Raft.Storage.Faster.Recovery;

namespace Raft.Storage.Faster;

/// <summary>The thread that commits.</summary>
public sealed partial class FasterRaftStorage
{
    private void Close(Thread? thread)
    {
        thread?.Join();
        try
        {
            if (!_failed && _syncFailures.First is null)
            {
                _committer.Mark();
                _stateRecord.Sync();
            }
        }
        finally
        {
            _stateRecord.Dispose();
            _committer.Dispose();
            _files.Dispose();
            _spares.Dispose();
            _remover.Dispose();
            _marker.Dispose();
            _disk.Dispose();
        }
    }

    private void Run()
    {
        try
        {
            while (TakeBatch())
            {
                CommitBatch();
            }
        }
        catch (Exception e)
        {
            Fail(e);
        }
    }

    private void CommitBatch()
    {
        if (_batch.FindLast(static queued => !queued.Write.Identity.IsEmpty).Write.Identity is { IsEmpty: false } identity)
        {
            IdentityFile.Write(_disk, identity.Span);
        }

        _index.MarkDurable(_committer.Commit(_batch), _committer.Until);
        if (_batch.FindLast(queued => queued.Snapshot is not null).Snapshot is SnapshotName newest)
        {
            _snapshots.Supersede(newest);
        }

        _syncFailures.ThrowIfAny();
        _listener!.OnPersisted(_batch[^1].Write.Sequence);
        _batch.Clear();
        _filler?.FillAfter(_committer.Until);
        _files.PrepareNext();
    }

    private void Wake()
    {
        lock (_gate)
        {
            Signal();
        }
    }

    private bool TakeBatch()
    {
        lock (_gate)
        {
            while (_threads is null && _queue.Count == 0 && !_closing && _syncFailures.First is null)
            {
                Monitor.Wait(_gate);
            }

            _syncFailures.ThrowIfAny();

            (_queue, _batch) = (_batch, _queue);
            return _batch.Count > 0;
        }
    }

    private void Fail(Exception error)
    {
        lock (_gate)
        {
            _failed = true;
            _queue.Clear();
        }

        _logger.Failed(error, _disk.PathOf(""));
        _listener!.OnFailed(error);
    }
}
