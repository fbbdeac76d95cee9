using Microsoft.Extensions.Logging;
using Raft.Core.Groups;
using Raft.Core.Storage;

namespace Raft.Jepsen.Simulation.Nodes;

/// <summary>Access to the groups' data on a host. Opening and deleting take time, except for an offline tool, which has no clock.</summary>
internal sealed class SimulatedGroupStorage(NodeWorld world, NodeHost host, NodeProcessClock? clock) : IGroupStorage
{
    /// <summary>The state machines that this process has created.</summary>
    public Dictionary<GroupId, LedgerMachine> Machines { get; } = [];

    public Task<IReadOnlyCollection<GroupId>> RecoverAsync(CancellationToken cancellationToken) =>
        Task.FromResult<IReadOnlyCollection<GroupId>>([.. host.GroupDisks.Keys]);

    public async Task<IRaftStorage> OpenAsync(GroupId group, ILogger logger, CancellationToken cancellationToken)
    {
        await WorkAsync(delay: 0, cancellationToken);
        return host.OpenGroup(group);
    }

    public async Task DeleteAsync(GroupId group, CancellationToken cancellationToken)
    {
        if (Machines.GetValueOrDefault(group) is { IsDisposed: false })
        {
            world.Violate("N12 state machine calls", $"node {host.Id} deletes the data of group {group} under its state machine");
        }

        await WorkAsync(clock is null ? 0 : host.BeginDeletion(), cancellationToken);
        host.DeleteGroup(group);
    }

    public string? StateDirectoryOf(GroupId group) => null;

    /// <summary>A crash cancels the token.</summary>
    private async Task WorkAsync(long delay, CancellationToken cancellationToken)
    {
        await (clock?.DelayAsync(delay + host.Disk.ExtraLatency + world.Random.Wait(10 * NodeWorld.Millisecond)) ?? Task.CompletedTask);
        cancellationToken.ThrowIfCancellationRequested();
    }
}
