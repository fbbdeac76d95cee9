using System.Numerics;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Raft.Core.Log;
using Raft.Core.Storage;
using Raft.Storage.Faster.Disk;
using Raft.Storage.Faster.Format;
using Raft.Storage.Faster.Recovery;
using Raft.Storage.Faster.Snapshots;

namespace Raft.Storage.Faster;

/// <summary>
/// Stores a node's log, hard state and snapshots in a directory, using Microsoft FASTER for the log. A write is reported as durable after
/// <c>fdatasync</c>, and writes that are queued together share one sync. On Windows and macOS it is for development only: see
/// <see cref="FasterStorageOptions.PortableDisk"/>.
/// </summary>
/// <remarks>
/// <para>
/// The log on disk is append-only: an entry at or below the last index replaces that entry and all later ones, both when it is written and
/// when the log is recovered. Each record has its own CRC-32C and that of the previous record; opening verifies them all. When the log is
/// compacted, files with no entries after the new base are deleted, and the pages before the base in the first file are deallocated (by
/// hole punching, where the file system supports it). The disk overhead beyond the live data is therefore at most two files: the rest of
/// the last file, and one preallocated file. With single-page files it is three. Up to five obsolete files are kept for a minute before
/// deletion, so that a busy log can reuse them.
/// </para>
/// <para>
/// Each snapshot is a file. Every commit references the newest one, so the log, the hard state and the snapshot are consistent after a
/// crash. A failure to write a snapshot is reported to its writer and does not affect the log; a failure to sync the snapshot or the
/// directory stops the storage. Opening reads the whole newest snapshot, and fails without it.
/// </para>
/// <para>
/// Opening truncates the remains of an unacknowledged commit that a crash interrupted, and rejects all other corruption. The only loss that
/// is indistinguishable from an interrupted commit is that of whole sectors of the last commit before a crash.
/// </para>
/// <para>
/// <see cref="Read"/> is thread-safe. After a failed write or sync, nothing more is written or reported until the directory is reopened.
/// </para>
/// </remarks>
public sealed partial class FasterRaftStorage : IRaftStorage
{
    private readonly IDisk _disk;
    private readonly SegmentFiles _files;
    private readonly MarkerFile _marker;
    private readonly Committer _committer;
    private readonly EntryIndex _index;
    private readonly SnapshotFiles _snapshots;
    private readonly StateRecordFile _stateRecord;
    private readonly FileRemover _remover;
    private readonly SpareFiles _spares;
    private readonly SyncFailures _syncFailures;
    private readonly ILogger _logger;
    private readonly uint _salt;
    private readonly object _gate = new();

    private List<QueuedWrite> _queue = [];
    private List<QueuedWrite> _batch = [];
    private LogId _newestSnapshot;
    private IStorageListener? _listener;
    private FirstFileFiller? _filler;
    private Thread? _thread;
    private ulong _lastSequence;
    private bool _closing;
    private bool _failed;

    private FasterRaftStorage(
        IDisk disk,
        SegmentFiles files,
        MarkerFile marker,
        DirectoryReading read,
        ReadOnlyMemory<byte> identity,
        Committer committer,
        FileRemover remover,
        SpareFiles spares,
        SyncFailures syncFailures,
        StorageThreads? threads,
        ILogger logger)
    {
        _threads = threads;
        _disk = disk;
        _files = files;
        _marker = marker;
        _index = read.Log.Index;
        _committer = committer;
        _remover = remover;
        _spares = spares;
        _syncFailures = syncFailures;
        syncFailures.Reported = Wake;
        _logger = logger;
        _salt = marker.Current.Salt;
        _snapshots = new SnapshotFiles(disk, remover, syncFailures, marker.Current, read.Snapshot);
        _stateRecord = new StateRecordFile(disk, _salt);
        Checkpoint last = marker.Current.Checkpoint;
        _newestSnapshot = last.Snapshot.Id;
        Recovered = new RecoveredState(last.HardState, last.Base, last.LastIndex, _index.TermRuns)
        {
            Snapshot = read.Snapshot,
            Configurations = read.Log.ReadConfigurations(),
            Identity = identity,
            StateRecord = _stateRecord.Read(logger),
        };
    }

    /// <inheritdoc/>
    public RecoveredState Recovered { get; }

    /// <inheritdoc/>
    /// <remarks>The directory's random checksum salt, which every version has written.</remarks>
    public ulong StorageId => _salt + 1UL;

    /// <inheritdoc/>
    public int MaxPayloadBytes => EntryRecord.MaxPayload(_files.Geometry.PageBytes);

    /// <summary>Opens the storage in a directory and recovers its content, or creates a new storage.</summary>
    /// <param name="options">The directory and the settings.</param>
    /// <param name="logger">Logs the recovered state and failures.</param>
    /// <exception cref="System.ComponentModel.DataAnnotations.ValidationException">An option is out of its bounds.</exception>
    /// <exception cref="StorageOpenException">
    /// The directory cannot be accessed or locked, belongs to another node, or was written by a newer version.
    /// </exception>
    /// <exception cref="StorageCorruptedException">The directory's content is corrupt. Nothing was changed.</exception>
    /// <exception cref="IOException">Reading or writing failed.</exception>
    public static FasterRaftStorage Open(FasterStorageOptions options, ILogger? logger = null)
    {
        ArgumentNullException.ThrowIfNull(options);
        options.Validate();
        logger ??= NullLogger.Instance;
        return OpenOn(DiskSelector.Take(options, logger), options, logger);
    }

    /// <summary>Opens the storage on a disk, which it owns from then on.</summary>
    internal static FasterRaftStorage OpenOn(IDisk disk, FasterStorageOptions options, ILogger logger)
    {
        var owned = new Stack<IDisposable>([disk]);
        try
        {
            var asked = new LogGeometry(BitOperations.Log2((uint)options.PageBytes), BitOperations.Log2((uint)options.SegmentBytes));
            MarkerFile marker = Own(DirectoryOwnership.OpenMarker(disk, options, asked, out bool isUnwritten));
            if (marker.Current.Geometry != asked)
            {
                logger.GeometryKept(options.Directory, marker.Current.Geometry.PageBytes, marker.Current.Geometry.SegmentBytes);
            }

            var syncFailures = new SyncFailures();
            FileRemover remover = Own(new FileRemover(disk, syncFailures, logger));
            SpareFiles spares = Own(new SpareFiles(disk, remover, TimeProvider.System));
            SegmentFiles files = Own(new SegmentFiles(disk, marker.Current.Geometry, spares));
            files.OpenExisting();
            ReadOnlyMemory<byte> identity = IdentityFile.Read(disk);
            DirectoryReading read = Recoverer.Recover(disk, files, marker, isUnwritten, logger);
            DirectoryOwnership.Adopt(disk, marker.Current, options);
            Committer committer = Own(new Committer(files, marker, read.Log.Starts, remover, spares, options.MemoryBytes));
            Checkpoint last = read.Log.Last;
            logger.Opened(
                disk.PathOf(""), last.LastIndex - last.Base.Index, last.LastIndex, last.HardState.Term, marker.Current.Incarnation);
            return new FasterRaftStorage(
                disk, files, marker, read, identity, committer, remover, spares, syncFailures, options.Threads, logger)
            {
                _filler = isUnwritten ? new FirstFileFiller(files) : null,
            };
        }
        catch
        {
            while (owned.TryPop(out IDisposable? part))
            {
                part.Dispose();
            }

            throw;
        }

        T Own<T>(T part)
            where T : IDisposable
        {
            owned.Push(part);
            return part;
        }
    }

    /// <inheritdoc/>
    public void Start(IStorageListener listener)
    {
        ArgumentNullException.ThrowIfNull(listener);
        lock (_gate)
        {
            ObjectDisposedException.ThrowIf(_closing, this);
            if (_listener is not null)
            {
                throw new InvalidOperationException("The storage was started before.");
            }

            _listener = listener;
            _thread = _threads is null ? new Thread(Run) { IsBackground = true, Name = "raft-storage" } : null;
            _thread?.Start();
        }
    }

    /// <inheritdoc/>
    public void Enqueue(in StorageWrite write)
    {
        lock (_gate)
        {
            ObjectDisposedException.ThrowIf(_closing, this);
            if (_listener is null)
            {
                throw new InvalidOperationException("Start the storage before the first write.");
            }

            if (write.Sequence <= _lastSequence)
            {
                throw new ArgumentException($"Write {write.Sequence} comes after write {_lastSequence}; sequence numbers must grow.");
            }

            RequireSizes(write);
            SnapshotName? snapshot = write.Snapshot is SnapshotMetadata named ? NameOf(named, write.Sequence) : null;
            LogId newest = snapshot?.Id ?? _newestSnapshot;
            RequireCovered(write, newest);
            BaseMove? move = _index.Append(write);
            _newestSnapshot = newest;
            _lastSequence = write.Sequence;
            if (!_failed)
            {
                _queue.Add(new QueuedWrite(write, move, snapshot));
                if (_queue.Count == 1)
                {
                    Signal();
                }
            }
        }
    }

    /// <inheritdoc/>
    public void Read(ulong from, ulong to, long maxBytes, ICollection<Entry> into)
    {
        ArgumentNullException.ThrowIfNull(into);
        int limit = (int)Math.Clamp(maxBytes / Entry.Overhead, 1, int.MaxValue);
        try
        {
            using var reader = new EntryReader(_files, _salt);
            reader.Read(_index.Locate(from, to, limit), maxBytes, into);
        }
        catch (Exception e) when (e is StorageCorruptedException or ObjectDisposedException && from <= _index.Base.Index)
        {
            throw new ArgumentOutOfRangeException($"Entry {from} was compacted while it was read.", e);
        }
    }

    /// <inheritdoc/>
    public void WriteStateRecord(ReadOnlySpan<byte> record) => _stateRecord.Write(record);

    /// <inheritdoc/>
    public ISnapshotWriter CreateSnapshot() => _snapshots.Create();

    /// <inheritdoc/>
    public Stream OpenSnapshot(SnapshotMetadata snapshot)
    {
        ArgumentNullException.ThrowIfNull(snapshot);
        return _snapshots.Open(snapshot);
    }

    /// <summary>Makes all enqueued writes durable, reports them, and closes the files. After a failure, it only closes the files.</summary>
    public async ValueTask DisposeAsync()
    {
        Thread? thread;
        lock (_gate)
        {
            if (_closing)
            {
                return;
            }

            _closing = true;
            thread = _thread;
            Signal();
        }

        await (_threads is null ? Task.Run(() => Close(thread)) : _closed.Task).ConfigureAwait(false);
    }

    private SnapshotName NameOf(SnapshotMetadata named, ulong sequence) =>
        _snapshots.Find(named) is SnapshotName name && name.Id.Index >= _newestSnapshot.Index
            ? name
            : throw new ArgumentException($"Write {sequence} names snapshot {named.Id}, which was not sealed or is older than {_newestSnapshot}.");

    private static void RequireCovered(in StorageWrite write, LogId newestSnapshot)
    {
        if (write.Base?.Index > newestSnapshot.Index)
        {
            throw new ArgumentException($"Write {write.Sequence} can't move the log's base to {write.Base}: the newest snapshot is {newestSnapshot}.");
        }
    }

    private void RequireSizes(in StorageWrite write)
    {
        int max = MaxPayloadBytes;
        for (int i = 0; i < write.Entries.Count; i++)
        {
            foreach (ref readonly Entry entry in write.Entries[i].Span)
            {
                if (entry.Payload.Length > max)
                {
                    throw new ArgumentException(
                        $"Entry {entry.Id} has a payload of {entry.Payload.Length} bytes, and a page of this storage holds at most {max}.");
                }
            }
        }
    }
}
