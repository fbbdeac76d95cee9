using Microsoft.Extensions.Logging.Abstractions;
using Raft.Core.Groups;
using Raft.Core.Groups.Backup;
using Raft.Core.Groups.Catalog;
using Raft.Core.Membership;
using Raft.Core.Node;
using Raft.Core.Node.Recovery;
using Raft.Core.Node.Restarts;
using Raft.Core.Node.Versions;
using Raft.Core.Sessions;
using Raft.Core.StateMachine;
using Raft.Core.StateMachine.Members;
using Raft.Core.Storage;

namespace Raft.Core.Hosting;

/// <summary>
/// Restores a backup file into state machines that no node runs, for the setting <c>VerifyBackup</c> of a host. It holds the backup of one
/// state machine at a time in memory. The methods block, because a host calls them while it creates its services.
/// </summary>
public static class BackupCheck
{
    /// <summary>A state's memory is rounded up to this, because the heap also gains the serializer's metadata and buffers.</summary>
    private const int MemoryStepMiB = 10;

    /// <summary>Restores a file from <see cref="RaftNode.BackupAsync"/>, and returns a report of what it holds.</summary>
    /// <param name="file">The file's path.</param>
    /// <param name="stateMachine">An empty synchronous or asynchronous state machine, with sessions if the cluster has them.</param>
    /// <exception cref="InvalidDataException">The file is damaged, or the state machine does not restore it.</exception>
    /// <exception cref="RecoveryRefusedException">The state machine is durable and has data, which stays unchanged.</exception>
    /// <exception cref="IOException">The file cannot be read.</exception>
    public static string Verify(string file, object stateMachine)
    {
        ArgumentNullException.ThrowIfNull(stateMachine);
        using FileStream backup = File.OpenRead(file);
        List<string> lines = Wait(async () =>
            await RestoreAsync(await LoadAsync(backup).ConfigureAwait(false), stateMachine).ConfigureAwait(false)
        );
        string[] notes = stateMachine is IDurableStateMachine ? ["The state machine's files now hold this state. Delete them."] : [];
        return string.Join('\n', [$"{file} can be restored.", .. lines.Select(static line => $"  {line}"), .. notes]);
    }

    /// <summary>Restores a file from <see cref="RaftGroups.BackupAsync"/>. Each group gets a temporary directory.</summary>
    /// <param name="file">The file's path.</param>
    /// <param name="createStateMachine">See <see cref="RaftGroupSetup.CreateStateMachine"/>. It is called on this thread.</param>
    /// <param name="sessions">See <see cref="RaftGroupSetup.Sessions"/>.</param>
    /// <inheritdoc cref="Verify"/>
    public static string VerifyGroups(string file, Func<GroupContext, object> createStateMachine, bool sessions)
    {
        ArgumentNullException.ThrowIfNull(createStateMachine);
        using FileStream backup = File.OpenRead(file);

        // The catalog has the groups' names, and comes last.
        CatalogState catalog = StoredCatalog.Read(ReadSections(backup).Last().Storage);
        Dictionary<GroupId, string> names = catalog.Groups.Values.ToDictionary(static group => group.Id, static group => group.Name);
        List<string> lines = [$"{file} can be restored. Groups: {names.Count}."];
        foreach ((GroupId id, MemoryStorage storage) in ReadSections(backup).Where(section => names.ContainsKey(section.Group)))
        {
            DirectoryInfo directory = Directory.CreateTempSubdirectory("raft-backup-");
            try
            {
                var group = new GroupContext(names[id], id, Path.Combine(directory.FullName, "state"));
                object machine = createStateMachine(group);
                lines.Add($"  group {group.Name}");
                lines.AddRange(Wait(() => RestoreGroupAsync(storage, machine, group, sessions)).Select(static line => $"    {line}"));
            }
            finally
            {
                directory.Delete(recursive: true);
            }
        }

        return string.Join('\n', lines);
    }

    private static T Wait<T>(Func<Task<T>> work) => Task.Run(work).GetAwaiter().GetResult();

    private static async Task<MemoryStorage> LoadAsync(Stream backup)
    {
        var storage = new MemoryStorage();
        await ClusterBackup.RestoreAsync(backup, storage, new ClusterConfiguration([new NodeId(1)])).ConfigureAwait(false);
        return storage;
    }

    private static IEnumerable<(GroupId Group, MemoryStorage Storage)> ReadSections(FileStream backup)
    {
        backup.Position = 0;
        for (bool hasMore = true; hasMore; )
        {
            (GroupId group, Stream section) = Wait(() => GroupBackupFile.ReadSectionAsync(backup, isFirst: backup.Position == 0));
            yield return (group, Wait(() => LoadAsync(section)));
            hasMore = !group.IsDefault;
        }
    }

    private static async Task<List<string>> RestoreGroupAsync(MemoryStorage storage, object machine, GroupContext group, bool sessions)
    {
        try
        {
            object hosted = machine switch
            {
                IAsyncStateMachine inner when sessions => AsyncSessionStateMachine.Over(inner, group.Clock),
                IStateMachine inner when sessions => SessionStateMachine.Over(inner, group.Clock),
                _ => machine,
            };
            return await RestoreAsync(storage, hosted).ConfigureAwait(false);
        }
        catch (InvalidDataException error)
        {
            throw new InvalidDataException($"Group {group.Name}: {error.Message}", error);
        }
        finally
        {
            if (machine is IAsyncDisposable disposable)
            {
                await disposable.DisposeAsync().ConfigureAwait(false);
            }
            else
            {
                (machine as IDisposable)?.Dispose();
            }
        }
    }

    /// <summary>Makes the checks of a node that starts from the backup, and describes the state.</summary>
    private static async Task<List<string>> RestoreAsync(MemoryStorage storage, object machine)
    {
        SnapshotMetadata snapshot = storage.Recovered.Snapshot!;
        var versions = new VersionGate(machine);
        int version = snapshot.Configuration.StateVersion;
        if (version > versions.Supported)
        {
            throw new InvalidDataException(
                $"It needs state machine version {version}, but this program supports only version {versions.Supported}."
            );
        }

        TypedChecksums? typed = IStateMachineWrapper.Find<IImmutableState>(machine)?.CreateChecksums();
        long heapBefore = GC.GetTotalMemory(forceFullCollection: true);
        await FillAsync(storage, snapshot, machine).ConfigureAwait(false);
        long stateBytes = GC.GetTotalMemory(forceFullCollection: true) - heapBefore;
        if (typed is not null && SnapshotDoubt.Find(snapshot, storage, typed, earlier: null, versions.HasSessions) is { } doubt)
        {
            throw new InvalidDataException($"This program would drop its data in {doubt.Members}. Use the version that wrote it.");
        }

        List<string> lines =
        [
            $"index: {snapshot.Id.Index - ClusterBackup.IndexGap}",
            $"size: {snapshot.Size} bytes",
            $"version: {version}",
        ];
        if (machine is not IDurableStateMachine)
        {
            lines.Add($"memory: up to {(Math.Max(0, stateBytes >> 20) / MemoryStepMiB + 1) * MemoryStepMiB} MiB");
        }

        if (IStateMachineWrapper.Find<IStateChecksum>(machine) is { } state)
        {
            versions.Machine?.UseVersion(version);
            lines.Add($"checksum: {await state.ComputeChecksumAsync(CancellationToken.None).ConfigureAwait(false):x16}");
        }

        // The stored snapshot was on the heap in the first measurement, so it must be there in the second.
        GC.KeepAlive(storage);
        return [.. lines, .. typed?.Summarize() ?? []];
    }

    private static async Task FillAsync(MemoryStorage storage, SnapshotMetadata snapshot, object machine)
    {
        if (machine is IDurableStateMachine durable && (await durable.OpenAsync(CancellationToken.None).ConfigureAwait(false)).Index > 0)
        {
            throw new RecoveryRefusedException(
                "The state machine has data on disk, which the backup would replace. Give the program an empty, temporary data directory."
            );
        }

        try
        {
            // Neither host captures a snapshot here, so none is abandoned.
            if (machine is IAsyncStateMachine asynchronous)
            {
                var host = new AsyncStateMachineHost(asynchronous, storage, static _ => { }, NullLogger.Instance);
                await host.RestoreAsync(snapshot, CancellationToken.None).ConfigureAwait(false);
            }
            else
            {
                new StateMachineHost((IStateMachine)machine, storage, static _ => { }, NullLogger.Instance).Restore(snapshot);
            }
        }
        catch (Exception error) when (!ProcessErrors.Contains(error))
        {
            throw new InvalidDataException(
                $"It is intact, but the state machine cannot read it ({error.Message}). Use the program and version that wrote it.",
                error
            );
        }
    }
}
