using Raft.Core.Groups;
using Raft.Core.Membership;
using Raft.Core.Node.Recovery;
using Raft.Core.Storage;

namespace Raft.Core.Hosting;

/// <summary>A backup that a hosted node begins with, for the packages of storages.</summary>
/// <param name="File">The file; see <see cref="ClusterBackup"/>.</param>
/// <param name="Members">The members from now on.</param>
public sealed record HostedBackup(string File, ClusterConfiguration Members)
{
    /// <summary>
    /// Gives the storage of the node's groups, if it has any. The file is then a backup of groups, and the opened storage is the catalog's.
    /// </summary>
    public Func<IGroupStorage?>? Groups { get; init; }

    /// <summary>Called instead of the restore if the storage has data.</summary>
    public Action? OnSkipped { get; init; }

    /// <summary>Opens a storage, and puts the backup's state into it if it is empty.</summary>
    /// <exception cref="InvalidDataException">The file is no backup, or it is damaged. The message names it.</exception>
    public T Open<T>(Func<T> open)
        where T : IRaftStorage
    {
        ArgumentNullException.ThrowIfNull(open);
        T storage = open();
        if (!storage.Recovered.IsEmpty)
        {
            OnSkipped?.Invoke();
            return storage;
        }

        IGroupStorage? groups = Groups?.Invoke();

        // Services are created without await; the pool's thread is there for what the storage continues with.
        Task.Run(() => RestoreAsync(storage, groups)).GetAwaiter().GetResult();
        return open();
    }

    private async Task RestoreAsync(IRaftStorage storage, IGroupStorage? groups)
    {
        await using (storage.ConfigureAwait(false))
        {
            FileStream backup = System.IO.File.OpenRead(File);
            await using (backup.ConfigureAwait(false))
            {
                try
                {
                    Task restore = groups is null
                        ? ClusterBackup.RestoreAsync(backup, storage, Members)
                        : GroupRecovery.RestoreAsync(backup, storage, groups, Members);
                    await restore.ConfigureAwait(false);
                }
                catch (InvalidDataException error)
                {
                    throw new InvalidDataException($"{File} can't be restored. {error.Message}", error);
                }
            }
        }
    }
}
