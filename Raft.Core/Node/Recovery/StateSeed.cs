using Raft.Core.Log;
using Raft.Core.Membership;
using Raft.Core.Node.Identity;
using Raft.Core.Node.Snapshots;
using Raft.Core.Storage;

namespace Raft.Core.Node.Recovery;

/// <summary>
/// Starts a cluster from externally stored state, such as a backup: the state becomes the snapshot of an empty storage. The node that
/// starts on that storage becomes the leader, and others join as usual. Nodes of the original cluster must not start again.
/// </summary>
public static class StateSeed
{
    /// <summary>
    /// Writes the state as a snapshot into an empty storage. Afterwards, dispose the storage and start the node as usual. It uses the
    /// stored configuration, not the initial members in its options.
    /// </summary>
    /// <param name="storage">An empty storage that is open but not started, and that no node uses.</param>
    /// <param name="last">
    /// The log position to give the state: a term above all terms of the original cluster, and an index of at least 1. With sessions, the
    /// index must also exceed that cluster's indexes, because session IDs are indexes.
    /// </param>
    /// <param name="configuration">The members of the new cluster.</param>
    /// <param name="write">Writes the state in the state machine's snapshot format.</param>
    /// <exception cref="RecoveryRefusedException">
    /// The storage is not empty, the configuration is empty or joint, or the term or index is 0.
    /// </exception>
    /// <exception cref="IOException">The write failed.</exception>
    public static Task WriteAsync(IRaftStorage storage, LogId last, ClusterConfiguration configuration, Action<Stream> write)
    {
        ArgumentNullException.ThrowIfNull(write);
        return PlantAsync(
            storage,
            last,
            configuration,
            fingerprint: 0,
            content =>
            {
                content.WriteByte(SnapshotSaver.ContentVersion);
                write(content);
            },
            static (_, _) => { });
    }

    /// <summary>
    /// Writes a snapshot's content. If <paramref name="verify"/> rejects its length or checksum, the storage stays empty.
    /// </summary>
    /// <remarks>
    /// The cluster ID is derived from the log position, the members and <paramref name="fingerprint"/>, which distinguishes inputs.
    /// </remarks>
    internal static async Task PlantAsync(
        IRaftStorage storage,
        LogId last,
        ClusterConfiguration configuration,
        ulong fingerprint,
        Action<Stream> write,
        Action<long, uint> verify)
    {
        ArgumentNullException.ThrowIfNull(storage);
        ArgumentNullException.ThrowIfNull(configuration);
        if (!storage.Recovered.IsEmpty)
        {
            throw new RecoveryRefusedException("The storage holds a log or a snapshot already, which would be lost. Use an empty one.");
        }

        if (configuration.IsJoint || configuration.Members.Count == 0 || last.Index == 0 || last.Term == 0)
        {
            throw new RecoveryRefusedException($"A state at {last} for the members {configuration} cannot start a cluster.");
        }

        var written = new FirstWrite();
        storage.Start(written);
        SnapshotMetadata snapshot;
        using (ISnapshotWriter writer = storage.CreateSnapshot())
        {
            write(writer.Content);
            snapshot = writer.Seal((size, checksum) =>
            {
                verify(size, checksum);
                return new SnapshotMetadata(last, configuration, last.Index, size, checksum);
            });
        }

        var identity = new IdentityRecord(ClusterIdentity.Derive(last, configuration, fingerprint), storage.StorageId, StorageRoster.Empty);
        storage.Enqueue(new StorageWrite(Sequence: 1, new HardState(last.Term, NodeId.None, last.Index), [])
        {
            Snapshot = snapshot,
            Base = last,
            Identity = storage.StorageId == 0 ? default : identity.Encode(),
        });
        await written.Done.ConfigureAwait(false);
    }
}
