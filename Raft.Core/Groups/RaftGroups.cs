using System.Text;
using Raft.Core.Groups.Catalog;
using Raft.Core.Groups.Runtime;
using Raft.Core.Node;

namespace Raft.Core.Groups;

/// <summary>
/// Creates, finds and removes the Raft groups of a cluster. A replicated catalog lists them, so one call on any node takes effect on all
/// nodes, including those that are down. Every member runs a replica of every group. Thread-safe.
/// </summary>
public sealed partial class RaftGroups : IAsyncDisposable
{
    /// <summary>The longest name of a group, in bytes of UTF-8.</summary>
    public const int MaxNameBytes = 128;

    private readonly GroupEnvironment _shared;
    private readonly GroupSupervisor _supervisor;
    private readonly GroupMonitor _monitor;
    private readonly GroupReadiness _readiness;

    /// <summary>Creates a manager that runs no group until <see cref="StartAsync"/>.</summary>
    /// <exception cref="System.ComponentModel.DataAnnotations.ValidationException">An option is out of range.</exception>
    public RaftGroups(RaftGroupSetup setup)
    {
        ArgumentNullException.ThrowIfNull(setup);
        setup.Options.Validate();
        setup.Node.Validate();
        _shared = new GroupEnvironment(setup);
        _supervisor = new GroupSupervisor(_shared);
        _monitor = new GroupMonitor(_shared, _supervisor);
        _readiness = new GroupReadiness(_shared, _supervisor);
        _released = new TaskCompletionSource(setup.Scheduler.CompletionOptions);
        _monitor.AddGauges();
        (setup.CatalogNode as RaftNode)?.ChangeGuard = new MembershipGuard(_shared, _supervisor).FindObjection;
    }

    /// <summary>The groups that run on this node now, ordered by name. See <see cref="Find"/>.</summary>
    public IReadOnlyList<RaftGroup> List() => [.. _shared.Catalog.Local.Groups.Values.Select(Running).OfType<RaftGroup>()];

    /// <summary>
    /// Looks a group up without sending messages. Returns <c>null</c> if this node does not run it, or not yet. A node that lags may still
    /// return a removed group, which commits nothing.
    /// </summary>
    public RaftGroup? Find(string name)
    {
        ArgumentNullException.ThrowIfNull(name);
        return Running(_shared.Catalog.Local.Find(name));
    }

    /// <summary>Looks a group up with a linearizable read, and waits until it is ready here; <c>null</c> if there is none.</summary>
    /// <exception cref="NotLeaderException">
    /// There was no leader within <see cref="RaftGroupOptions.Timeout"/>, or this node's replica of the group has diverged.
    /// </exception>
    /// <exception cref="RaftStoppedException">This node has stopped, or its replica of the group has failed.</exception>
    public Task<RaftGroup?> GetAsync(string name, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(name);
        return WithTimeoutAsync(
            async token =>
                (await _shared.Catalog.ReadAsync(token).ConfigureAwait(false)).Find(name) is { } group
                    ? await WhenReadyAsync(group, token).ConfigureAwait(false)
                    : null,
            NoLeader,
            cancellationToken
        );
    }

    /// <summary>
    /// Creates a group on all nodes, and waits until it is ready here. If the name is taken, returns that group. Needs a majority of the
    /// voters. Cancellation ends the wait; the group may still be created.
    /// </summary>
    /// <param name="name">1 to <see cref="MaxNameBytes"/> bytes of UTF-8 without control characters. Case-sensitive.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <exception cref="ArgumentException">The name is not valid.</exception>
    /// <exception cref="InvalidOperationException">The cluster has <see cref="RaftGroupOptions.MaxGroups"/> groups.</exception>
    /// <exception cref="NotLeaderException">The group exists, and this node's replica has diverged.</exception>
    /// <exception cref="OutcomeUnknownException"><see cref="RaftGroupOptions.Timeout"/> has passed. It is safe to call again.</exception>
    /// <exception cref="RaftStoppedException">This node has stopped, or its replica of the group has failed.</exception>
    public Task<RaftGroup> CreateAsync(string name, CancellationToken cancellationToken = default)
    {
        RequireValid(name);
        return WithTimeoutAsync(token => EnsureAsync(name, token), OutcomeUnknown, cancellationToken);
    }

    /// <summary>
    /// Removes a group and deletes its data on all nodes. Completes when this node and a majority of the voters have deleted their
    /// replicas, so the group commits nothing afterwards. Cancellation ends the wait; the group may still be removed.
    /// </summary>
    /// <remarks>During a membership change, the group may still commit for a moment after the call.</remarks>
    /// <returns>False if there was no such group.</returns>
    /// <exception cref="OutcomeUnknownException"><see cref="RaftGroupOptions.Timeout"/> has passed.</exception>
    /// <exception cref="RaftStoppedException">This node has stopped.</exception>
    public Task<bool> RemoveAsync(string name, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(name);
        return WithTimeoutAsync(token => EraseAsync(name, token), OutcomeUnknown, cancellationToken);
    }

    /// <summary>
    /// Sums up this node's replicas: unhealthy if all are, or before the catalog was read, and degraded if any is not healthy.
    /// </summary>
    /// <param name="limits">The thresholds for each group; <c>null</c> for the defaults.</param>
    public RaftHealth GetHealth(RaftHealthLimits? limits = null) => Stopped() ?? _monitor.Evaluate(limits);

    /// <summary>
    /// For a readiness probe: unhealthy until each group that existed at this node's start has caught up once, and while one rejoins
    /// or has diverged. Otherwise healthy. The catalog has <see cref="RaftStatus.IsReady"/>.
    /// </summary>
    public RaftHealth GetReadiness() => Stopped() ?? _readiness.Evaluate();

    private static void RequireValid(string name)
    {
        ArgumentNullException.ThrowIfNull(name);
        bool fits = name.Length > 0 && Encoding.UTF8.GetByteCount(name) <= MaxNameBytes;

        // An unpaired surrogate would be stored as another character.
        if (!fits || name.Any(char.IsControl) || Encoding.UTF8.GetString(Encoding.UTF8.GetBytes(name)) != name)
        {
            throw new ArgumentException(
                $"A group's name must be 1 to {MaxNameBytes} bytes of UTF-8 without control characters.",
                nameof(name)
            );
        }
    }

    private static OutcomeUnknownException OutcomeUnknown(string reason) => new($"{reason} The change may still take effect.");

    private static NotLeaderException NoLeader(string reason) => new(default, reason);

    private RaftHealth? Stopped() =>
        _stop.IsCancellationRequested ? new RaftHealth(RaftHealthState.Unhealthy, new RaftStoppedException(_failure).Message) : null;

    private bool IsRemoved(GroupRecord group) => Current(group) is null or { Phase: GroupPhase.Removing };

    private RaftGroup? Running(GroupRecord? group) => group is { Phase: GroupPhase.Active } ? _supervisor.Find(group.Id)?.Group : null;

    private GroupRecord? Current(GroupRecord group) => _shared.Catalog.Local.Find(group.Name, group.Id);

    private async Task<RaftGroup> EnsureAsync(string name, CancellationToken cancellationToken)
    {
        while (true)
        {
            CatalogState catalog = await _shared.Catalog.ReadAsync(cancellationToken).ConfigureAwait(false);
            if (catalog.Find(name) is not { } group)
            {
                RequireRoom(catalog);
                var random = new GroupId(_shared.Setup.Scheduler.NextRandom());
                await _shared.Catalog.ProposeAsync(CatalogCommandKind.Create, name, random, cancellationToken).ConfigureAwait(false);
            }
            else if (await WhenReadyAsync(group, cancellationToken).ConfigureAwait(false) is { } ready)
            {
                return ready;
            }
            else
            {
                await _shared.Changed.WaitUntilAsync(() => Current(group) is null, cancellationToken).ConfigureAwait(false);
            }
        }
    }

    private void RequireRoom(CatalogState catalog)
    {
        if (catalog.Groups.Count >= _shared.Setup.Options.MaxGroups)
        {
            throw new InvalidOperationException(
                $"The cluster has {catalog.Groups.Count} groups, and the limit is {_shared.Setup.Options.MaxGroups}. "
                    + $"Remove a group, or raise {nameof(RaftGroupOptions.MaxGroups)}."
            );
        }
    }

    private async Task<bool> EraseAsync(string name, CancellationToken cancellationToken)
    {
        if ((await _shared.Catalog.ReadAsync(cancellationToken).ConfigureAwait(false)).Find(name) is not { } group)
        {
            return false;
        }

        while (Current(group) is { Phase: not GroupPhase.Removing })
        {
            await _shared.Catalog.ProposeAsync(CatalogCommandKind.Remove, name, group.Id, cancellationToken).ConfigureAwait(false);
        }

        await _shared.Changed.WaitUntilAsync(IsGone, cancellationToken).ConfigureAwait(false);
        return true;

        bool IsGone() => Current(group) is null && _supervisor.Find(group.Id) is null;
    }

    /// <returns><c>null</c> if the group is removed first.</returns>
    private async Task<RaftGroup?> WhenReadyAsync(GroupRecord group, CancellationToken cancellationToken)
    {
        await _shared
            .Changed.WaitUntilAsync(
                () => IsRemoved(group) || Running(Current(group)) is not null || Failure() is not null,
                cancellationToken
            )
            .ConfigureAwait(false);
        if (Running(Current(group)) is not { } running)
        {
            return IsRemoved(group) ? null : throw new RaftStoppedException(Failure());
        }

        if (running.Raft.Status is { IsStateDiverged: true } diverged)
        {
            throw NotLeaderException.Diverged(diverged, $"Group {group.Name}");
        }

        try
        {
            await running.Raft.WhenReadyAsync(cancellationToken).ConfigureAwait(false);
            return running;
        }
        catch (RaftStoppedException) when (IsRemoved(group))
        {
            return null;
        }

        Exception? Failure() => _supervisor.Find(group.Id)?.Failure;
    }

    private async Task<T> WithTimeoutAsync<T>(
        Func<CancellationToken, Task<T>> call,
        Func<string, Exception> timedOut,
        CancellationToken cancellationToken
    )
    {
        RequireRunning();
        TimeSpan limit = _shared.Setup.Options.Timeout;
        using var timeout = new CancellationTokenSource(limit, _shared.Setup.Time);
        using var end = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, timeout.Token, _stop.Token);
        try
        {
            return await call(end.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            RequireRunning();
            throw timedOut($"The call did not complete within {limit}. Check that a majority of the voters is up and healthy.");
        }
    }
}
