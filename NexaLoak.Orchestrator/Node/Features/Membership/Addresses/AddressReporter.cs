using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Fleet.Membership.Versions;
using NexaLoak.Orchestrator.Protos;
using Raft.Core.Node;

namespace NexaLoak.Orchestrator.Features.Membership.Addresses;

/// <summary>Notices that this server's address has changed and reports it, and follows when the fleet moves the server.</summary>
internal sealed partial class AddressReporter(
    OwnAddress own,
    Standing standing,
    IRaft raft,
    FleetState state,
    FleetProposer proposer,
    IHostApplicationLifetime lifetime,
    TimeProvider time,
    ILogger<AddressReporter> logger
) : Controller(time, logger)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);

    private string? _refusal;

    /// <inheritdoc/>
    protected override Trigger Trigger => Trigger.NowAndEvery(Interval);

    /// <inheritdoc/>
    protected override Task ReconcileAsync(CancellationToken cancellationToken)
    {
        // Until the node is ready, its state passes through earlier addresses.
        FleetData fleet = raft.Status.IsReady ? state.View.Fleet : FleetData.Empty;
        FleetNode? self = fleet.NodeByRaftId(raft.Id.Value);
        if (self is not null && !fleet.Server(self).HasPublicAddress)
        {
            own.Update((saved, _) => saved with { Change = AddressChange.None });
            return Task.CompletedTask;
        }

        own.Update(
            (saved, local) =>
                self is null
                    ? saved
                    : saved.Follow(self, local).WithSpares([.. fleet.Bans.SparesOf(self.Name).Select(spare => spare.Address)])
        );
        if (own.NeedsRestart)
        {
            LogRestarting(own.Current);
            standing.WantsRestart = true;
            Complete();
            lifetime.StopApplication();
        }
        else if (self is not null)
        {
            ShowRefusal(IsReported(self) ? null : Report(fleet, self));
        }

        return Task.CompletedTask;
    }

    // The request of an operator or a planner goes first. It succeeds or expires.
    private bool IsReported(FleetNode self) =>
        self.Requested is { IsOwn: false } || (self.Requested?.Address ?? self.Address) == own.Current;

    /// <returns>Why the fleet does not take the report; <c>null</c> if it was sent.</returns>
    private string? Report(FleetData fleet, FleetNode self)
    {
        var command = new Command { ClaimAddress = new ClaimAddress { Address = own.Current } };
        if (!CommandKinds.IsAgreed(fleet, command.KindCase))
        {
            if (!raft.Status.Configuration.Contains(raft.Id))
            {
                return "An exit node can change its address only after 'nexaloak upgrade finish'.";
            }

            command.RegisterNode = new RegisterNode
            {
                Name = self.Name,
                Address = own.Current,
                ServicePort = (uint)self.ServicePort,
                ApiAddress = self.ApiAddress,
            };
        }

        // A forwarded command gets no reply, so it is tried on this node's state first.
        (command.Proposer, command.TimeUnixMs) = (self.RaftId, proposer.NowUnixMs);
        if (FleetCommands.Apply(fleet, command, committedTerm: 0).Reply is { Accepted: false } refusal)
        {
            return refusal.Reason;
        }

        proposer.TryForward(command);
        return null;
    }

    private void ShowRefusal(string? refusal)
    {
        if (refusal is not null && refusal != _refusal)
        {
            LogRefused(own.Current, refusal);
        }

        _refusal = refusal;
        Health.Report(refusal is null ? null : new CommandRefusedException(refusal));
    }

    [LoggerMessage(LogLevel.Information, "This server's addresses have changed. The node restarts with the public address {Address}.")]
    private partial void LogRestarting(string address);

    [LoggerMessage(LogLevel.Error, "The fleet does not accept this server's new address {Address}: {Reason}")]
    private partial void LogRefused(string address, string reason);
}
