using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using Raft.Core.Groups;
using Raft.Core.Storage;

namespace NexaLoak.Tests.Groups.Hosted;

/// <summary>A node's disk, which outlives its process.</summary>
internal sealed class MemoryGroupStorage : IGroupStorage
{
    private int _opens;

    public MemoryStorage Catalog { get; set; } = new();

    public ConcurrentDictionary<GroupId, MemoryStorage> Groups { get; } = new();

    /// <summary>Opening and deleting wait for this.</summary>
    public Task Gate { get; set; } = Task.CompletedTask;

    public int Opens => Volatile.Read(ref _opens);

    public Task<IReadOnlyCollection<GroupId>> RecoverAsync(CancellationToken cancellationToken) =>
        Task.FromResult<IReadOnlyCollection<GroupId>>([.. Groups.Keys]);

    public async Task<IRaftStorage> OpenAsync(GroupId group, ILogger logger, CancellationToken cancellationToken)
    {
        MemoryStorage storage = Groups.GetOrAdd(group, static _ => new MemoryStorage());
        Interlocked.Increment(ref _opens);
        await Gate.WaitAsync(cancellationToken);
        return storage;
    }

    public async Task DeleteAsync(GroupId group, CancellationToken cancellationToken)
    {
        await Gate.WaitAsync(cancellationToken);
        Groups.TryRemove(group, out _);
    }

    public string? StateDirectoryOf(GroupId group) => null;
}
