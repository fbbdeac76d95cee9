using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Raft.Core.Node;

namespace Raft.Transport.Grpc.Hosting;

/// <summary>
/// Starts and stops a node with its application, and the application with its node. The node stops before everything else, so that it can hand its
/// leadership over while other nodes still reach it.
/// </summary>
internal sealed partial class RaftHostedService(
    IEnumerable<RaftServer> servers,
    RaftNode node,
    InboundCalls inbound,
    IHostApplicationLifetime lifetime,
    IOptions<RaftHostOptions> options,
    ILogger<RaftHostedService> logger) : IHostedLifecycleService
{
    // Resolved before the node, so that it is disposed after it. There is none with a custom transport.
    private readonly RaftServer? _server = servers.LastOrDefault();

    public Task StartingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public async Task StartAsync(CancellationToken cancellationToken)
    {
        if (_server is not null)
        {
            await _server.StartAsync(cancellationToken).ConfigureAwait(false);
        }

        node.Start();
        _ = node.Completion.ContinueWith(OnFailed, CancellationToken.None, TaskContinuationOptions.OnlyOnFaulted, TaskScheduler.Default);
        _ = node.Completion.ContinueWith(OnStopped, CancellationToken.None, TaskContinuationOptions.OnlyOnRanToCompletion, TaskScheduler.Default);
    }

    public Task StartedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public async Task StoppingAsync(CancellationToken cancellationToken)
    {
        try
        {
            await node.StopAsync().WaitAsync(cancellationToken).ConfigureAwait(false);
        }
        finally
        {
            if (_server is not null)
            {
                await _server.DisposeAsync().ConfigureAwait(false);
            }

            inbound.End();
        }
    }

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>The services are disposed next, so a call of the state machine gets the rest of the host's shutdown timeout.</summary>
    public async Task StoppedAsync(CancellationToken cancellationToken) =>
        await node.StateMachineReleased.WaitAsync(cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

    /// <summary>A node that was removed stops by itself where it shall, and its application with it. That is no failure.</summary>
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

        // What the node was told, and not what that came from: the system's own words don't say what to do.
        Exception reason = stopped.InnerException ?? stopped;
        LogFailed(logger, node.Id.Value, reason.Message, reason);

        // A supervisor that starts again what failed must see that it did, unless the application says something else.
        Environment.ExitCode = 1;
        lifetime.StopApplication();
    }

    [LoggerMessage(Level = LogLevel.Critical, Message = "Raft node {Node} can't go on, and the application stops: {Reason}")]
    private static partial void LogFailed(ILogger logger, ulong node, string reason, Exception error);
}
