using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Raft.Core.Node;

namespace Raft.Transport.Grpc.Hosting;

/// <summary>
/// Starts and stops a node with its application, and stops the application if the node fails. In a graceful stop, readiness fails, leader
/// work ends, leadership moves, the host drains its requests and stops its services, and the node stops last.
/// </summary>
internal sealed partial class RaftHostedService(
    IEnumerable<RaftServer> servers,
    RaftNode node,
    InboundCalls inbound,
    NodeDependents dependents,
    IOptions<HostOptions> host,
    IHostApplicationLifetime lifetime,
    IOptions<RaftHostOptions> options,
    ILogger<RaftHostedService> logger) : IHostedLifecycleService
{
    private static readonly TimeSpan StartupGrace = TimeSpan.FromSeconds(5);

    // Resolved before the node, so that it is disposed after it. There is none with a custom transport.
    private readonly RaftServer? _server = servers.LastOrDefault();
    private Task? _stopped;

    public Task StartingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public async Task StartAsync(CancellationToken cancellationToken)
    {
        if (_server is not null)
        {
            await _server.StartAsync(cancellationToken).ConfigureAwait(false);
        }

        node.Start();
        lifetime.ApplicationStopping.Register(node.AnnounceStop);
        _ = node.Completion.ContinueWith(OnFailed, CancellationToken.None, TaskContinuationOptions.OnlyOnFaulted, TaskScheduler.Default);
        _ = node.Completion.ContinueWith(OnStopped, CancellationToken.None, TaskContinuationOptions.OnlyOnRanToCompletion, TaskScheduler.Default);
    }

    public Task StartedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public async Task StoppingAsync(CancellationToken cancellationToken)
    {
        node.AnnounceStop();
        await EndLeaderWorkAsync(cancellationToken).ConfigureAwait(false);

        // The application's server cannot drain while it carries peers' calls, and a custom transport may use it too.
        bool outlivesRequests = _server is { SharesApplicationServer: false } && !node.Completion.IsCompleted;
        await (outlivesRequests ? node.ResignAsync() : _stopped ??= StopNodeAsync()).ConfigureAwait(false);
    }

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public async Task StoppedAsync(CancellationToken cancellationToken)
    {
        await (_stopped ??= StopNodeAsync()).ConfigureAwait(false);

        // The services are disposed next, so a call of a state machine gets the rest of the host's shutdown timeout.
        Task released = Task.WhenAll(node.StateMachineReleased, dependents.GroupsReleased);
        await released.WaitAsync(cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    /// <summary>The work gets half of the shutdown timeout, so that requests can drain even if it hangs.</summary>
    private async Task EndLeaderWorkAsync(CancellationToken cancellationToken)
    {
        TimeSpan total = host.Value.ShutdownTimeout;
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        timeout.CancelAfter(total == Timeout.InfiniteTimeSpan ? total : total / 2);
        await Task.WhenAll(dependents.LeaderWork.Select(end => end(timeout.Token))).ConfigureAwait(false);
        if (timeout.IsCancellationRequested && !dependents.LeaderWork.IsEmpty)
        {
            LogWorkNotEnded(logger);
        }
    }

    /// <summary>The node has its own timeout, so it stops in order even if the requests have used up the host's.</summary>
    private async Task StopNodeAsync()
    {
        try
        {
            if (dependents.Groups is { } groups)
            {
                await groups.DisposeAsync().ConfigureAwait(false);
            }

            await node.StopAsync().ConfigureAwait(false);
            if (_server is not null)
            {
                await _server.DisposeAsync().ConfigureAwait(false);
            }
        }
        finally
        {
            inbound.End();
        }
    }

    /// <summary>With <see cref="RaftHostOptions.StopWhenRemoved"/>, a removal ends the application without an error.</summary>
    private void OnStopped(Task completion)
    {
        if (options.Value.StopWhenRemoved && node.Status.IsRemoved)
        {
            lifetime.StopApplication();
        }
    }

    private void OnFailed(Task completion)
    {
        Exception stopped = completion.Exception!.InnerException!;

        // The direct cause says what to do. Its inner exceptions usually do not.
        Exception reason = stopped.InnerException ?? stopped;
        LogFailed(logger, node.Id.Value, reason.Message, reason);

        // A supervisor restarts only a process that reports a failure.
        Environment.ExitCode = 1;

        // A stop during startup ends in an unhandled cancellation, which hides the cause.
        _ = Task.Delay(StartupGrace, lifetime.ApplicationStarted).ContinueWith(
            _ => lifetime.StopApplication(), CancellationToken.None, TaskContinuationOptions.ExecuteSynchronously, TaskScheduler.Default);
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "Leader work did not end in time, and may overlap with the next leader's")]
    private static partial void LogWorkNotEnded(ILogger logger);

    [LoggerMessage(Level = LogLevel.Critical, Message = "Raft node {Node} failed; stopping the application: {Reason}")]
    private static partial void LogFailed(ILogger logger, ulong node, string reason, Exception error);
}
