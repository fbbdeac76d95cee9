using Microsoft.Extensions.Hosting;
using Raft.Core.Groups;

namespace Raft.Transport.Grpc.Hosting;

/// <summary>Starts the groups after the catalog's node, and stops them before it, while their leaders can still hand over.</summary>
internal sealed class RaftGroupsService(RaftGroups groups) : IHostedLifecycleService
{
    public Task StartingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StartAsync(CancellationToken cancellationToken) => groups.StartAsync(cancellationToken);

    public Task StartedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StoppingAsync(CancellationToken cancellationToken) => groups.DisposeAsync().AsTask().WaitAsync(cancellationToken);

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>The services are disposed next, so a call of a state machine gets the rest of the host's shutdown timeout.</summary>
    public async Task StoppedAsync(CancellationToken cancellationToken) =>
        await groups.StateMachinesReleased.WaitAsync(cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
}
