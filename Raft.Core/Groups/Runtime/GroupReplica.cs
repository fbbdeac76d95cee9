using Microsoft.Extensions.Logging;
using Raft.Core.Consensus;
using Raft.Core.Groups.Catalog;
using Raft.Core.Membership;
using Raft.Core.Node;
using Raft.Core.Node.Scheduling;
using Raft.Core.Sessions;
using Raft.Core.StateMachine;
using Raft.Core.Storage;
using Raft.Core.Transport;

namespace Raft.Core.Groups.Runtime;

/// <summary>The life of one group on this node: open, serve, close, and delete if the group was removed.</summary>
internal sealed class GroupReplica(GroupEnvironment shared, GroupSupervisor supervisor, string name, GroupId id)
{
    private readonly TaskCompletionSource _removed = new(shared.Setup.Scheduler.CompletionOptions);
    private readonly TaskCompletionSource _outlasted = new(shared.Setup.Scheduler.CompletionOptions);
    private readonly Stack<object> _parts = [];
    private RaftClient? _client;
    private volatile RaftGroup? _group;
    private volatile Exception? _failure;

    public string Name => name;

    public GroupId Id => id;

    public GroupLogger Logger { get; } = new(shared.Setup.Loggers.CreateLogger<RaftNode>(), name);

    /// <summary><c>null</c> until the node has started.</summary>
    public RaftGroup? Group => _group;

    public Exception? Failure => _failure ?? _group?.Raft.Status.Failure;

    public bool IsRemoved => _removed.Task.IsCompleted;

    public Task Completion { get; private set; } = Task.CompletedTask;

    private RaftGroupSetup Setup => shared.Setup;

    private GroupRecord? Record => shared.Catalog.Local.Find(name, id);

    public void Start(bool hasData, CancellationToken stop)
    {
        Completion = RunAsync(hasData, stop);
        _ = Completion.ContinueWith(
            _ => shared.Changed.Raise(),
            CancellationToken.None,
            TaskContinuationOptions.ExecuteSynchronously,
            TaskScheduler.Default
        );
    }

    public void Remove() => _removed.TrySetResult();

    /// <summary>Completes when the replica is closed, or has stopped and waits only for a call of its state machine.</summary>
    public Task WhenStoppedAsync() => Task.WhenAny(Completion, _outlasted.Task).Unwrap();

    private async Task RunAsync(bool hasData, CancellationToken stop)
    {
        await Setup.Scheduler.SwitchTo(NodeWork.Completion);
        using (var end = CancellationTokenSource.CreateLinkedTokenSource(stop))
        {
            Task serving = ServeAndCloseAsync(hasData, end.Token);
            await _removed.Task.WaitAsync(stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await Setup.Scheduler.CancelAsync(end).ConfigureAwait(false);
            await serving.ConfigureAwait(false);
        }

        try
        {
            stop.ThrowIfCancellationRequested();
            await EraseAsync(stop).ConfigureAwait(false);
        }
        catch (Exception reason) when (reason is OperationCanceledException or RaftStoppedException)
        {
            // The node stops. Its next start finishes a removal.
            await Setup.DelayAsync(Timeout.InfiniteTimeSpan, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task ServeAndCloseAsync(bool hasData, CancellationToken end)
    {
        await GuardAsync(() => ServeAsync(hasData, end), end).ConfigureAwait(false);
        while (_parts.TryPop(out object? part))
        {
            await GuardAsync(() => DisposeAsync(part), end).ConfigureAwait(false);

            // The node is the last part, so this comes before the state machine and the storage.
            if (part is RaftNode { StateMachineReleased: { IsCompleted: false } released })
            {
                _outlasted.SetResult();
                await released.ConfigureAwait(false);
            }
        }

        await (_client?.EndKeepAliveAsync() ?? Task.CompletedTask).ConfigureAwait(false);
    }

    /// <summary>A failure stops this group only.</summary>
    private async Task GuardAsync(Func<Task> step, CancellationToken end)
    {
        try
        {
            await step().ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (end.IsCancellationRequested)
        {
            // The group was removed, or the node stops.
        }
        catch (Exception error)
        {
            _failure ??= error is RaftStoppedException { InnerException: { } cause } ? cause : error;
            Logger.ReplicaFailed(error);
            shared.Changed.Raise();
        }
    }

    private async Task ServeAsync(bool hasData, CancellationToken end)
    {
        if (!hasData)
        {
            await shared.CaughtUp.Task.WaitAsync(end).ConfigureAwait(false);
        }

        if (Record is null or { Phase: GroupPhase.Removing })
        {
            return;
        }

        IRaftStorage storage = Own(await Setup.Storage.OpenAsync(id, Logger, end).ConfigureAwait(false));
        if (storage.Recovered.IsEmpty)
        {
            await shared.CaughtUp.Task.WaitAsync(end).ConfigureAwait(false);
        }

        RaftNode node = StartNode(storage);
        shared.Changed.Raise();
        while (Record is { Phase: GroupPhase.Creating } && !node.Completion.IsCompleted)
        {
            if (node.Status is { Role: Role.Leader, IsReady: true })
            {
                await shared.Catalog.ProposeAsync(CatalogCommandKind.Activate, name, id, end).ConfigureAwait(false);
            }

            await Setup.DelayAsync(Setup.Node.TickInterval, end).ConfigureAwait(false);
        }

        await node.Completion.WaitAsync(end).ConfigureAwait(false);
    }

    private RaftNode StartNode(IRaftStorage storage)
    {
        ClusterConfiguration founders =
            Record is { Phase: GroupPhase.Creating, Nodes: var nodes } && nodes.Contains(Setup.Node.Id)
                ? new ClusterConfiguration(nodes)
                : ClusterConfiguration.Empty;
        var context = new GroupContext(name, id, Setup.Storage.StateDirectoryOf(id));
        object machine = Own(Setup.CreateStateMachine(context));
        RaftNodeOptions options = shared.NodeOptions with
        {
            Configuration = founders,
            MaxFirstVersion = () => VersionOfOthers(machine),
            GroupName = name,
        };
        IRaftTransport transport = Own(Setup.Transport.CreateTransport(id));
        RaftNode node = Own(CreateNode(options, storage, transport, machine, context.Clock));
        node.Start();
        _client = Setup.Sessions ? new RaftClient(node, Setup.ClientOptions, Setup.Time) : null;
        _group = new RaftGroup(context, node, machine, _client);
        return node;
    }

    /// <summary>A new group must not activate a version that its older siblings await, because that would rule out a rollback.</summary>
    private int VersionOfOthers(object machine) =>
        supervisor
            .Replicas.Select(static replica => replica.Group)
            .Where(other => other is { Node.IsFounding: false } && other.GetStateMachine<object>().GetType() == machine.GetType())
            .Max(static other => (int?)other!.Raft.Status.ActiveVersion)
        ?? int.MaxValue;

    private RaftNode CreateNode(RaftNodeOptions options, IRaftStorage storage, IRaftTransport transport, object machine, LogClock clock) =>
        machine switch
        {
            IAsyncStateMachine inner => new(options, storage, transport, WithSessions(inner, clock), Setup.Time, Logger, Setup.Scheduler),
            IStateMachine inner => new(options, storage, transport, WithSessions(inner, clock), Setup.Time, Logger, Setup.Scheduler),
            _ => throw new InvalidOperationException($"{machine?.GetType().Name} implements neither IStateMachine nor IAsyncStateMachine."),
        };

    private IStateMachine WithSessions(IStateMachine inner, LogClock clock) =>
        Setup.Sessions ? SessionStateMachine.Over(inner, clock) : inner;

    private IAsyncStateMachine WithSessions(IAsyncStateMachine inner, LogClock clock) =>
        Setup.Sessions ? AsyncSessionStateMachine.Over(inner, clock) : inner;

    /// <summary>The report is repeated, because the voters that it is counted against may change.</summary>
    private async Task EraseAsync(CancellationToken stop)
    {
        await shared.DeleteAsync(id, stop).ConfigureAwait(false);
        await shared.CaughtUp.Task.WaitAsync(stop).ConfigureAwait(false);
        while (Record is not null)
        {
            await shared.Catalog.ProposeAsync(CatalogCommandKind.Deleted, name, id, stop).ConfigureAwait(false);
            using var pause = new CancellationTokenSource(Setup.ElectionTimeout, Setup.Time);
            await shared.Changed.WaitUntilAsync(() => Record is null, pause.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private T Own<T>(T part)
        where T : class
    {
        _parts.Push(part);
        return part;
    }

    private static async Task DisposeAsync(object part)
    {
        if (part is IAsyncDisposable disposable)
        {
            await disposable.DisposeAsync().ConfigureAwait(false);
        }
        else
        {
            (part as IDisposable)?.Dispose();
        }
    }
}
