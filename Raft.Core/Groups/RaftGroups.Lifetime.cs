using Raft.Core.Groups.Runtime;
using Raft.Core.Node;

namespace Raft.Core.Groups;

// Start, background loops and stop.
public sealed partial class RaftGroups
{
    private readonly CancellationTokenSource _stop = new();
    private readonly TaskCompletionSource _released;
    private volatile Task? _running;
    private volatile Exception? _failure;
    private int _started;

    /// <summary>
    /// Completes after <see cref="DisposeAsync"/>, when every call of a state machine has returned and all replicas are closed. Await it
    /// before you dispose what the state machines use. Never faults.
    /// </summary>
    public Task StateMachinesReleased => _released.Task;

    /// <summary>Begins to open the groups in the background. Start the catalog's node first.</summary>
    /// <exception cref="InvalidOperationException">It was started before.</exception>
    /// <exception cref="IOException">The storage cannot be listed.</exception>
    public async Task StartAsync(CancellationToken cancellationToken = default)
    {
        if (Interlocked.Exchange(ref _started, 1) != 0)
        {
            throw new InvalidOperationException("The groups were started before.");
        }

        HashSet<GroupId> stored = [.. await _shared.Setup.Storage.RecoverAsync(cancellationToken).ConfigureAwait(false)];
        _running = Task.WhenAll(
            GuardAsync(stop => _supervisor.RunAsync(stored, stop)),
            GuardAsync(stop => _supervisor.CleanUpAsync(stored, stop)),
            RepeatAsync(new MembershipFollower(_shared, _supervisor).RunOnceAsync),
            _shared.Setup.Options.BalanceLeaders ? RepeatAsync(new LeaderBalancer(_shared, _supervisor).RunOnceAsync) : Task.CompletedTask
        );
    }

    /// <summary>
    /// Stops and closes all replicas; leaders hand over first. A replica whose state machine is still in a call after
    /// <see cref="RaftNodeOptions.StopTimeout"/> is closed later, when the call returns. Stop the catalog's node afterwards. Idempotent.
    /// </summary>
    public async ValueTask DisposeAsync()
    {
        await _shared.Setup.Scheduler.CancelAsync(_stop).ConfigureAwait(false);
        await (_running ?? Task.CompletedTask).ConfigureAwait(false);
        _shared.Dispose();
        _ = ReleaseAsync();
    }

    private async Task ReleaseAsync()
    {
        await Task.WhenAll(_supervisor.Replicas.Select(static replica => replica.Completion))
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _released.TrySetResult();
    }

    private void RequireRunning()
    {
        if (_stop.IsCancellationRequested)
        {
            throw new RaftStoppedException(_failure);
        }

        if (_running is null)
        {
            throw new InvalidOperationException("The groups have not been started. Start the application first.");
        }
    }

    /// <summary>Runs a round every election timeout.</summary>
    private Task RepeatAsync(Func<CancellationToken, Task> round) =>
        GuardAsync(async stop =>
        {
            while (true)
            {
                await _shared.Setup.DelayAsync(_shared.Setup.ElectionTimeout, stop).ConfigureAwait(false);
                await round(stop).ConfigureAwait(false);
            }
        });

    private async Task GuardAsync(Func<CancellationToken, Task> loop)
    {
        try
        {
            await loop(_stop.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (_stop.IsCancellationRequested)
        {
            // The node stops.
        }
        catch (Exception error)
        {
            _failure ??= error;
            _shared.Logger.ManagerFailed(error);
            await _shared.Setup.Scheduler.CancelAsync(_stop).ConfigureAwait(false);
        }
    }
}
