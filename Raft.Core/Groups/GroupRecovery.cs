using Microsoft.Extensions.Logging.Abstractions;
using Raft.Core.Groups.Backup;
using Raft.Core.Groups.Catalog;
using Raft.Core.Groups.Runtime;
using Raft.Core.Log;
using Raft.Core.Membership;
using Raft.Core.Node.Identity;
using Raft.Core.Node.Recovery;
using Raft.Core.Storage;

namespace Raft.Core.Groups;

/// <summary>
/// <see cref="ClusterBackup"/> and <see cref="QuorumRecovery"/> for a stopped node with groups. Each call changes the catalog last, so it
/// can be repeated after a crash. The catalog's storage is opened and not started; dispose it afterwards.
/// </summary>
public static class GroupRecovery
{
    /// <summary>Restores a backup into a node's empty storages. Call it on every initial member, with the same file and members.</summary>
    /// <param name="backup">The file that <see cref="RaftGroups.BackupAsync"/> wrote, from its beginning.</param>
    /// <param name="catalog">The storage of the catalog's node.</param>
    /// <param name="groups">The storage of the groups.</param>
    /// <param name="members">The members of the restored cluster.</param>
    /// <exception cref="InvalidDataException">
    /// The file is not a group backup, or is corrupt or truncated. The storages stay empty.
    /// </exception>
    /// <exception cref="RecoveryRefusedException">A storage is not empty, or the configuration is empty or joint.</exception>
    /// <exception cref="IOException">The file cannot be read, or a storage cannot be written.</exception>
    public static async Task RestoreAsync(Stream backup, IRaftStorage catalog, IGroupStorage groups, ClusterConfiguration members)
    {
        ArgumentNullException.ThrowIfNull(backup);
        ArgumentNullException.ThrowIfNull(catalog);
        ArgumentNullException.ThrowIfNull(groups);
        ArgumentNullException.ThrowIfNull(members);
        if (!catalog.Recovered.IsEmpty)
        {
            throw new RecoveryRefusedException("The catalog's storage holds a log already, which would be lost. Use an empty one.");
        }

        await DeleteUnfinishedRestoreAsync(groups).ConfigureAwait(false);
        try
        {
            (GroupId group, Stream section) = await GroupBackupFile.ReadSectionAsync(backup, isFirst: true).ConfigureAwait(false);
            while (!group.IsDefault)
            {
                IRaftStorage storage = await OpenAsync(groups, group).ConfigureAwait(false);
                await using (storage.ConfigureAwait(false))
                {
                    await ClusterBackup.RestoreAsync(section, storage, GroupMembers.Of(members)).ConfigureAwait(false);
                }

                (group, section) = await GroupBackupFile.ReadSectionAsync(backup, isFirst: false).ConfigureAwait(false);
            }

            await ClusterBackup.RestoreAsync(section, catalog, members).ConfigureAwait(false);
        }
        catch (Exception error) when (error is InvalidDataException or RecoveryRefusedException)
        {
            await DeleteUnfinishedRestoreAsync(groups).ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>
    /// Returns the last log entry of each group on this node, by name; <c>default</c> for a group without local data. Compare them to
    /// choose among survivors, as with <see cref="QuorumRecoveryPlan.Last"/>. Changes no log.
    /// </summary>
    /// <param name="catalog">The storage of the catalog's node.</param>
    /// <param name="groups">The storage of the groups.</param>
    public static async Task<IReadOnlyDictionary<string, LogId>> InspectAsync(IRaftStorage catalog, IGroupStorage groups)
    {
        ArgumentNullException.ThrowIfNull(catalog);
        ArgumentNullException.ThrowIfNull(groups);
        HashSet<GroupId> stored = [.. await groups.RecoverAsync(CancellationToken.None).ConfigureAwait(false)];
        SortedDictionary<string, LogId> last = new(StringComparer.Ordinal);
        foreach (GroupRecord group in Listed(catalog))
        {
            last[group.Name] = stored.Contains(group.Id) ? LastOf(await ReadAsync(groups, group.Id).ConfigureAwait(false)) : default;
        }

        return last;
    }

    /// <summary>
    /// Recovers the catalog and every group from this node's logs. See <see cref="QuorumRecovery"/> for what may be lost, and what to do
    /// with the other nodes.
    /// </summary>
    /// <param name="catalog">The storage of the catalog's node.</param>
    /// <param name="groups">The storage of the groups.</param>
    /// <param name="survivor">The node that owns the storages.</param>
    /// <param name="members">The members after the recovery.</param>
    /// <param name="allowOthers">
    /// Allows members other than the survivor, as in <see cref="QuorumRecovery.RecoverAsync"/>. Delete their data before they start.
    /// </param>
    /// <returns>The names of the groups that had no data on this node. They restart empty.</returns>
    /// <exception cref="RecoveryRefusedException"><see cref="QuorumRecovery.Plan"/> refuses the catalog. Nothing was changed.</exception>
    /// <exception cref="IOException">A storage failed. Repeat the call before you start the node.</exception>
    public static async Task<IReadOnlyList<string>> RecoverAsync(
        IRaftStorage catalog,
        IGroupStorage groups,
        NodeId survivor,
        ClusterConfiguration members,
        bool allowOthers = false
    )
    {
        QuorumRecoveryPlan plan = QuorumRecovery.Plan(catalog, survivor, members, allowOthers);

        // This opens every group, so one that cannot be read stops the recovery before its first write.
        IReadOnlyDictionary<string, LogId> last = await InspectAsync(catalog, groups).ConfigureAwait(false);
        foreach (GroupRecord group in Listed(catalog))
        {
            await AdmitAsync(groups, group.Id, survivor).ConfigureAwait(false);
            IRaftStorage storage = await OpenAsync(groups, group.Id).ConfigureAwait(false);
            await using (storage.ConfigureAwait(false))
            {
                await QuorumRecovery.RecoverAsync(storage, survivor, GroupMembers.Of(members), allowOthers).ConfigureAwait(false);
            }
        }

        // Every group has a log now. The emptied founders of one that was being created must not found it again.
        byte[][] activations =
        [
            .. Listed(catalog)
                .Where(static group => group.Phase == GroupPhase.Creating)
                .Select(group => new CatalogCommand(CatalogCommandKind.Activate, group.Name, group.Id) { Sender = survivor })
                .Select(CatalogCodec.Encode),
        ];
        await QuorumRecovery.CarryOutAsync(plan, catalog, activations).ConfigureAwait(false);
        return [.. last.Where(static group => group.Value.Index == 0).Select(static group => group.Key)];
    }

    private static IEnumerable<GroupRecord> Listed(IRaftStorage catalog) =>
        StoredCatalog.Read(catalog).Groups.Values.Where(static group => group.Phase != GroupPhase.Removing);

    /// <summary>The survivor is a member of the cluster, but a log that it had only begun to receive may not name it yet.</summary>
    private static async Task AdmitAsync(IGroupStorage groups, GroupId group, NodeId survivor)
    {
        IRaftStorage storage = await OpenAsync(groups, group).ConfigureAwait(false);
        await using (storage.ConfigureAwait(false))
        {
            RecoveredState found = storage.Recovered;
            ClusterConfiguration before = new ConfigurationHistory(ClusterConfiguration.Empty, found, found.LastIndex).Current;
            if (!before.Contains(survivor))
            {
                var admission = new QuorumRecoveryPlan
                {
                    Survivor = survivor,
                    Last = LastOf(found),
                    CommitIndex = found.HardState.Commit,
                    Before = before,
                    After = new ClusterConfiguration([survivor]).WithStateVersion(before.StateVersion),
                    Appended = new LogId(found.HardState.Term + QuorumRecovery.TermGap, found.LastIndex + 1),
                };
                var written = new FirstWrite();
                storage.Start(written);
                storage.Enqueue(admission.ToWrite(sequence: 1));
                await written.Done.ConfigureAwait(false);
            }
        }
    }

    /// <exception cref="RecoveryRefusedException">A group has run here. Nothing is deleted then.</exception>
    private static async Task DeleteUnfinishedRestoreAsync(IGroupStorage groups)
    {
        IReadOnlyCollection<GroupId> stored = await groups.RecoverAsync(CancellationToken.None).ConfigureAwait(false);
        foreach (GroupId group in stored)
        {
            RecoveredState found = await ReadAsync(groups, group).ConfigureAwait(false);
            if (!found.IsEmpty && !IsRestoredAndUnused(found))
            {
                throw new RecoveryRefusedException($"The storage holds data of group {group}, which would be lost. Use an empty one.");
            }
        }

        foreach (GroupId group in stored)
        {
            await groups.DeleteAsync(group, CancellationToken.None).ConfigureAwait(false);
        }
    }

    /// <summary>
    /// Whether a storage was restored and never used. No node leads in the term of a restore, so later entries have a higher term.
    /// </summary>
    private static bool IsRestoredAndUnused(RecoveredState found) =>
        found is { Snapshot: not null, TermRuns.Count: 0, HardState.VotedFor.IsNone: true }
        && IdentityRecord.Decode(found.Identity.Span)?.Cluster.FirstTerm == found.HardState.Term;

    private static LogId LastOf(RecoveredState found) => new(found.TermRuns is [.., var run] ? run.Term : found.Base.Term, found.LastIndex);

    private static Task<IRaftStorage> OpenAsync(IGroupStorage groups, GroupId group) =>
        groups.OpenAsync(group, NullLogger.Instance, CancellationToken.None);

    private static async Task<RecoveredState> ReadAsync(IGroupStorage groups, GroupId group)
    {
        IRaftStorage storage = await OpenAsync(groups, group).ConfigureAwait(false);
        await using (storage.ConfigureAwait(false))
        {
            return storage.Recovered;
        }
    }
}
