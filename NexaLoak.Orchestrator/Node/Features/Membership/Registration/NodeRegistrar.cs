using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Protos;
using Raft.Core.Node;

namespace NexaLoak.Orchestrator.Features.Membership.Registration;

/// <summary>Announces this node to the fleet until the replicated state shows it as it is configured.</summary>
internal sealed partial class NodeRegistrar(
    LocalNode self, IRaft raft, FleetState state, FleetProposer proposer, TimeProvider time, ILogger<NodeRegistrar> logger)
    : Controller(time, logger)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    private string? _refusal;

    /// <inheritdoc/>
    public override Placement Placement => Placement.Voters;

    /// <inheritdoc/>
    protected override Trigger Trigger => Trigger.NowAndEvery(Interval);

    /// <inheritdoc/>
    protected override Task ReconcileAsync(CancellationToken cancellationToken)
    {
        FleetData fleet = state.View.Fleet;
        if (IsRegistered(fleet))
        {
            Complete();
            return Task.CompletedTask;
        }

        // A change of address comes first, and is the AddressReporter's job.
        if (fleet.NodeByRaftId(raft.Id.Value) is { } known && known.Name == self.Name && known.Address != self.Address)
        {
            return Task.CompletedTask;
        }

        // The answer to a forwarded command does not come back, so the reason for a refusal is looked up here.
        RegisterNode register = Registration();
        string? refusal = NodeCommands.WhyNotRegister(fleet, register, raft.Id.Value);
        if (refusal is null)
        {
            proposer.TryForward(new Command { RegisterNode = register });
        }
        else if (refusal != _refusal)
        {
            LogRefused(self.Name, refusal);
        }

        _refusal = refusal;
        Health.Report(refusal is null ? null : new CommandRefusedException(refusal));
        return Task.CompletedTask;
    }

    private bool IsRegistered(FleetData fleet) => fleet.Nodes.TryGetValue(self.Name, out FleetNode? node)
        && node.RaftId == raft.Id.Value
        && node.Address == self.Address
        && node.ServicePort == self.ServicePort
        && node.ApiAddress == self.ApiAddress;

    private RegisterNode Registration() => new()
    {
        Name = self.Name,
        Address = self.Address,
        ServicePort = (uint)self.ServicePort,
        ApiAddress = self.ApiAddress,
    };

    [LoggerMessage(
        LogLevel.Error, "The fleet rejected the configuration of node {Name}: {Reason} Correct this node's configuration and restart it.")]
    private partial void LogRefused(string name, string reason);
}
