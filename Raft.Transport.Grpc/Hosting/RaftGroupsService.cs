using Microsoft.Extensions.Hosting;
using Raft.Core.Groups;

namespace Raft.Transport.Grpc.Hosting;

/// <summary>Starts the groups after the catalog's node. <see cref="RaftHostedService"/> stops them.</summary>
internal sealed class RaftGroupsService(RaftGroups groups, NodeDependents dependents) : IHostedService
{
    public Task StartAsync(CancellationToken cancellationToken)
    {
        (dependents.Groups, dependents.GroupsReleased) = (groups, groups.StateMachinesReleased);
        return groups.StartAsync(cancellationToken);
    }

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
}
