using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Raft.Core.Node;
using Raft.Core.Node.Scheduling;
using Raft.Core.Sessions;

namespace Raft.Core.Groups;

/// <summary>The parts of <see cref="RaftGroups"/>, which owns none of them. A hosted node gets them from <c>UseGroups</c>.</summary>
public sealed record RaftGroupSetup
{
    /// <summary>The node that replicates <see cref="Catalog"/>, as group 0 of <see cref="Transport"/>.</summary>
    public required IRaft CatalogNode { get; init; }

    /// <summary>The state machine of <see cref="CatalogNode"/>.</summary>
    public required GroupCatalog Catalog { get; init; }

    /// <summary>The transport of all groups.</summary>
    public required SharedTransport Transport { get; init; }

    /// <summary>The storage of all groups.</summary>
    public required IGroupStorage Storage { get; init; }

    /// <summary>
    /// Creates a group's synchronous or asynchronous state machine. One that is disposable is disposed when its replica has stopped
    /// and its calls have returned.
    /// </summary>
    public required Func<GroupContext, object> CreateStateMachine { get; init; }

    /// <summary>The settings of each group's node. Its configuration, ticker and seed are ignored.</summary>
    public required RaftNodeOptions Node { get; init; }

    /// <summary>The limits of the groups.</summary>
    public RaftGroupOptions Options { get; init; } = new();

    /// <summary>Puts client sessions before each state machine. The same on all nodes, from the first group on.</summary>
    public bool Sessions { get; init; }

    /// <summary>The source of ticks and timeouts.</summary>
    public TimeProvider Time { get; init; } = TimeProvider.System;

    /// <summary>Creates the loggers.</summary>
    public ILoggerFactory Loggers { get; init; } = NullLoggerFactory.Instance;

    /// <summary>The options of each group's <see cref="RaftGroup.Client"/>; <c>null</c> for the defaults.</summary>
    internal RaftSessionOptions? ClientOptions { get; init; }

    /// <summary>All concurrency of the groups goes through it, so that the simulator can run them on one thread.</summary>
    internal NodeScheduler Scheduler => Catalog.Scheduler;

    internal TimeSpan ElectionTimeout => Node.TickInterval * Node.Raft.ElectionTicks;

    internal Task DelayAsync(TimeSpan delay, CancellationToken cancellationToken) => Scheduler.DelayAsync(delay, Time, cancellationToken);
}
