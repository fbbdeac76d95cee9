using System.Collections.Concurrent;
using Raft.Core.Groups.Catalog;

namespace Raft.Core.Groups.Runtime;

/// <summary>Makes this node's replicas match the catalog. A crash at any point leaves work that the next start finishes.</summary>
internal sealed class GroupSupervisor(GroupEnvironment shared)
{
    // With one lock, the order of enumeration does not depend on the number of processors, so simulations repeat.
    private readonly ConcurrentDictionary<GroupId, GroupReplica> _replicas = new(concurrencyLevel: 1, capacity: 0);

    public ICollection<GroupReplica> Replicas => _replicas.Values;

    public GroupReplica? Find(GroupId id) => _replicas.GetValueOrDefault(id);

    /// <summary>Runs until it is cancelled, and then waits for all replicas to stop.</summary>
    public async Task RunAsync(IReadOnlySet<GroupId> stored, CancellationToken stop)
    {
        try
        {
            while (true)
            {
                Task changed = shared.Changed.Next;
                Reconcile(stored, stop);
                await changed.WaitAsync(stop).ConfigureAwait(false);
            }
        }
        catch (OperationCanceledException)
        {
            await Task.WhenAll(Replicas.Select(static replica => replica.WhenStoppedAsync())).ConfigureAwait(false);
        }
    }

    /// <summary>Catches up with the catalog, then deletes the groups that were removed while this node was down.</summary>
    public async Task CleanUpAsync(IReadOnlySet<GroupId> stored, CancellationToken stop)
    {
        CatalogState catalog = await shared.Catalog.ReadAsync(stop).ConfigureAwait(false);
        shared.CaughtUp.SetResult(catalog);
        GroupId[] unlisted = [.. stored.Except(catalog.Groups.Values.Select(static group => group.Id))];
        if (unlisted.Except(catalog.Removed).ToArray() is [var first, ..] unknown)
        {
            shared.Logger.UnknownData(unknown.Length, first);
        }

        await Task.WhenAll(unlisted.Intersect(catalog.Removed).Select(DeleteAsync)).ConfigureAwait(false);

        // The replay of the catalog may have opened the group. A replica that starts later finds no record, and opens nothing.
        async Task DeleteAsync(GroupId id)
        {
            await shared.Changed.WaitUntilAsync(() => Find(id) is null, stop).ConfigureAwait(false);
            await shared.DeleteAsync(id, stop).ConfigureAwait(false);
        }
    }

    private void Reconcile(IReadOnlySet<GroupId> stored, CancellationToken stop)
    {
        CatalogState catalog = shared.Catalog.Local;
        foreach (GroupRecord group in catalog.Groups.Values.Where(group => !_replicas.ContainsKey(group.Id)))
        {
            var replica = new GroupReplica(shared, this, group.Name, group.Id);
            _replicas[group.Id] = replica;
            replica.Start(stored.Contains(group.Id), stop);
        }

        foreach (GroupReplica replica in Replicas)
        {
            GroupRecord? group = catalog.Find(replica.Name, replica.Id);
            if (group is null or { Phase: GroupPhase.Removing })
            {
                replica.Remove();
            }

            if (group is null && replica.Completion.IsCompleted)
            {
                _replicas.TryRemove(replica.Id, out _);
                shared.Changed.Raise();
            }
        }
    }
}
