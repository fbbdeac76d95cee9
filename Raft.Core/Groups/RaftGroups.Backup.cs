using Raft.Core.Groups.Backup;
using Raft.Core.Groups.Catalog;
using Raft.Core.Log;
using Raft.Core.Node;
using Raft.Core.Node.Snapshots;
using Raft.Core.Storage;

namespace Raft.Core.Groups;

// A backup of all groups.
public sealed partial class RaftGroups
{
    /// <summary>
    /// Writes all groups and their catalog into one file, for <see cref="GroupRecovery.RestoreAsync"/>. Any node but a witness will do. The
    /// file has every command that was acknowledged before the call. The groups are saved one after another, not at one instant.
    /// </summary>
    /// <param name="destination">Takes the file, in order; stays open. After an exception, what was written cannot be restored.</param>
    /// <param name="cancellationToken">Ends the backup.</param>
    /// <exception cref="NotLeaderException">
    /// The catalog or a group was not ready within <see cref="RaftGroupOptions.Timeout"/>, or one of this node's replicas has diverged.
    /// </exception>
    /// <exception cref="NotSupportedException">This node is a witness, or a state machine cannot be saved.</exception>
    /// <exception cref="RaftStoppedException">This node has stopped, or one of its replicas has failed.</exception>
    /// <exception cref="Exception">What a state machine or the storage failed with.</exception>
    public async Task BackupAsync(Stream destination, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(destination);
        CatalogState catalog = await WithTimeoutAsync(_shared.Catalog.ReadAsync, NoLeader, cancellationToken).ConfigureAwait(false);
        RaftStatus cluster = _shared.Setup.CatalogNode.Status;
        if (cluster.Configuration.IsWitness(cluster.Id))
        {
            throw new NotSupportedException($"Node {cluster.Id} is a witness, which has no groups: ask another member.");
        }

        foreach (GroupRecord group in catalog.Groups.Values)
        {
            if (group.Phase != GroupPhase.Active || !await TrySaveAsync(group, destination, cancellationToken).ConfigureAwait(false))
            {
                catalog = catalog with { Groups = catalog.Groups.Remove(group.Name) };
            }
        }

        using var content = new MemoryStream();
        content.WriteByte(SnapshotSaver.ContentVersion);
        CatalogCodec.Write(catalog, content);
        content.Position = 0;
        var snapshot = new SnapshotMetadata(
            new LogId(cluster.Term, cluster.AppliedIndex),
            cluster.Configuration,
            cluster.ConfigurationIndex,
            content.Length,
            Crc32C.Append(0, content.ToArray())
        );
        await GroupBackupFile
            .WriteSectionAsync(destination, GroupId.Default, snapshot, cluster.Term, content, cancellationToken)
            .ConfigureAwait(false);
    }

    /// <returns>False if the group was removed meanwhile. Nothing is written then.</returns>
    private async Task<bool> TrySaveAsync(GroupRecord group, Stream destination, CancellationToken cancellationToken)
    {
        RaftGroup? ready = await WithTimeoutAsync(
                token => WhenReadyAsync(group, token),
                reason => NoLeader($"Group {group.Name} cannot be saved. {reason}"),
                cancellationToken
            )
            .ConfigureAwait(false);
        if (ready is null)
        {
            return false;
        }

        try
        {
            (SnapshotMetadata snapshot, Stream content) = await ready.Node.OpenBackupAsync(cancellationToken).ConfigureAwait(false);
            await using (content.ConfigureAwait(false))
            {
                await GroupBackupFile
                    .WriteSectionAsync(destination, group.Id, snapshot, ready.Raft.Status.Term, content, cancellationToken)
                    .ConfigureAwait(false);
                return true;
            }
        }
        catch (RaftStoppedException) when (IsRemoved(group))
        {
            return false;
        }
    }
}
