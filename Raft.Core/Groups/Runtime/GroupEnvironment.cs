using Microsoft.Extensions.Logging;
using Raft.Core.Groups.Catalog;
using Raft.Core.Node;
using Raft.Core.Node.Snapshots;

namespace Raft.Core.Groups.Runtime;

/// <summary>What the replicas of one node share.</summary>
internal sealed class GroupEnvironment : IDisposable
{
    private const long TrailingBytes = 4 << 20;

    private readonly SharedTicker _ticker;

    public GroupEnvironment(RaftGroupSetup setup)
    {
        Setup = setup;
        CaughtUp = new TaskCompletionSource<CatalogState>(setup.Scheduler.CompletionOptions);
        Logger = setup.Loggers.CreateLogger<RaftGroups>();
        Catalog = new CatalogClient(setup, Logger);
        Metrics = new NodeMetrics(setup.Node.Id, setup.Node.ClusterId, BootTimeProvider.InPlaceOf(setup.Time), isShared: true);
        _ticker = new SharedTicker(setup.Node.TickInterval, setup.Time);
        ulong trailing = (ulong)setup.Options.TrailingEntries;
        NodeOptions = setup.Node with
        {
            Ticker = _ticker,
            Seed = null,
            GroupMetrics = Metrics,
            CatalogNode = setup.CatalogNode as RaftNode,
            StopWhenRemoved = false,

            // The catalog decides when a replica may bootstrap.
            WaitForAllFounders = false,

            // The catalog's node watches the pool for all.
            GrowThreadPool = false,
            Snapshots = new SnapshotPolicy
            {
                Entries = (ulong)setup.Options.SnapshotEntries,
                Bytes = setup.Options.SnapshotBytes,
                IsFixed = setup.Options.HasFixedSnapshots,
            },
            Raft = setup.Node.Raft with
            {
                LogCacheBytes = setup.Options.LogCacheBytes,
                TrailingEntries = trailing,
                MaxTrailingEntries = Math.Max(trailing, setup.Node.Raft.MaxTrailingEntries),
                TrailingBytes = setup.Options.HasFixedTrailing ? null : TrailingBytes,
                MaxTrailingBytes = setup.Node.Raft.MaxTrailingBytes,
            },
        };
    }

    public RaftGroupSetup Setup { get; }

    public ILogger Logger { get; }

    public CatalogClient Catalog { get; }

    public NodeMetrics Metrics { get; }

    public RaftNodeOptions NodeOptions { get; }

    /// <summary>Raised when the catalog or a replica has changed.</summary>
    public ChangeSignal Changed => Setup.Catalog.Changed;

    /// <summary>
    /// Completes after this process's first linearizable read of the catalog. Until then the catalog may show a group whose replica this
    /// node has deleted or lost, so no empty replica may start.
    /// </summary>
    public TaskCompletionSource<CatalogState> CaughtUp { get; }

    /// <summary>Deletes a removed group's data, and retries until that succeeds.</summary>
    public async Task DeleteAsync(GroupId group, CancellationToken cancellationToken)
    {
        for (bool isFirst = true; ; isFirst = false)
        {
            try
            {
                await Setup.Storage.DeleteAsync(group, cancellationToken).ConfigureAwait(false);
                return;
            }
            catch (Exception error) when (error is not OperationCanceledException)
            {
                if (isFirst)
                {
                    Logger.NotDeleted(group, error);
                }
            }

            await Setup.DelayAsync(Setup.ElectionTimeout, cancellationToken).ConfigureAwait(false);
        }
    }

    public void Dispose()
    {
        _ticker.Dispose();
        Metrics.Dispose();
    }
}
