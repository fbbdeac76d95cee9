using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Membership;
using NexaLoak.Orchestrator.Fleet.Membership.Versions;
using NexaLoak.Orchestrator.Protos;
using Raft.Core.Node;

namespace NexaLoak.Orchestrator.Features.Membership.Registration;

/// <summary>Tells the fleet what it needs to know of this server beyond its addresses, for as long as that can change.</summary>
/// <param name="describe">The profile as of now.</param>
/// <param name="raft">This server.</param>
/// <param name="state">What the fleet knows.</param>
/// <param name="proposer">The way to the leader.</param>
/// <param name="time">Paces the looks.</param>
/// <param name="logger">Receives failures.</param>
internal sealed class ServerDescriber(
    Func<ServerProfile> describe, IRaft raft, FleetState state, FleetProposer proposer, TimeProvider time,
    ILogger<ServerDescriber> logger)
    : Controller(time, logger)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    /// <inheritdoc/>
    protected override Trigger Trigger => Trigger.NowAndEvery(Interval);

    /// <inheritdoc/>
    protected override Task ReconcileAsync(CancellationToken cancellationToken)
    {
        FleetData fleet = state.View.Fleet;
        if (raft.Status.IsReady && CommandKinds.IsAgreed(fleet, Command.KindOneofCase.DescribeNode) && fleet.NodeByRaftId(raft.Id.Value) is { } self
            && describe() is var profile && profile != self.ReportedProfile)
        {
            proposer.TryForward(new Command { DescribeNode = profile.ToRecord() });
        }

        return Task.CompletedTask;
    }
}
