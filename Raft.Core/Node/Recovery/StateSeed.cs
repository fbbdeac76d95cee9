using Raft.Core.Log;
using Raft.Core.Membership;
using Raft.Core.Node.Identity;
using Raft.Core.Node.Snapshots;
using Raft.Core.Storage;

namespace Raft.Core.Node.Recovery;

/// <summary>
/// Begins a cluster with a state that was kept elsewhere, such as a backup: the state becomes the snapshot of a storage that holds nothing yet. The node that starts on it
/// leads, and others join it as usual. Nodes of the cluster that the state comes from must not start again.
/// </summary>
public static class StateSeed
{
    /// <summary>Writes the state. Dispose the storage afterwards, and start the node on it as usual; it goes by what is here, whatever its options name as founding members.</summary>
    /// <param name="storage">An empty one, opened, and not started: no node runs on it.</param>
    /// <param name="last">What the state counts as: a term above those of the cluster that it comes from, and an index from 1. With
    /// sessions, an index above those too, since session IDs are indexes.</param>
    /// <param name="configuration">The members from now on.</param>
    /// <param name="write">Writes the state as the state machine's snapshots do.</param>
    /// <exception cref="RecoveryRefusedException">The storage holds something, or there would be nobody to vote.</exception>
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

    /// <summary>Writes the content of a snapshot, which <paramref name="verify"/> may refuse by its length and checksum; the storage is empty then as before.</summary>
    /// <remarks>The cluster ID follows from the place, the members and <paramref name="fingerprint"/>, which tells inputs apart.</remarks>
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
