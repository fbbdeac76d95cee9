using NexaLoak.Orchestrator.Features.Membership.Voting;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Membership;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Fleet.Membership.Versions;
using NexaLoak.Orchestrator.Fleet.Provisioning;
using NexaLoak.Orchestrator.Protos;
using Raft.Core.Node;

namespace NexaLoak.Orchestrator.Features.Membership.Leaving;

/// <summary>While this node leads, ends the membership of servers whose time has come. One that votes has to lose its vote first.</summary>
internal sealed partial class DecommissionController(
    IRaft raft,
    FleetState state,
    FleetProposer proposer,
    VotingOptions voting,
    TimeProvider time,
    ILogger<DecommissionController> logger
) : LeaderController(raft, time, logger)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    /// <inheritdoc/>
    protected override Trigger Trigger => Trigger.Every(Interval);

    /// <inheritdoc/>
    protected override async Task ReconcileAsync(ulong term, CancellationToken lost)
    {
        FleetData fleet = state.View.Fleet;
        FleetNode? due = fleet.Nodes.Values.FirstOrDefault(node =>
            Removals.IsDue(fleet, node, proposer.NowUnixMs) && !fleet.Membership.Votes(node) && !IsGettingVote(node)
        );
        if (due is not null && CommandKinds.IsAgreed(fleet, Command.KindOneofCase.ForgetNode))
        {
            Command forget = CommandKinds.IsAgreed(fleet, Command.KindOneofCase.ForgetMember)
                ? new Command { ForgetMember = new ForgetMember { RaftId = due.RaftId } }
                : new Command { ForgetNode = new ForgetNode { Name = due.Name } };
            if (
                forget.ForgetMember is null
                && InterimDecisions.HasRoom(fleet)
                && CommandKinds.IsAgreed(fleet, Command.KindOneofCase.CloseCloud)
                && DeletionRules.MayBeYoungerThanState(fleet, due.Profile.Key, term)
            )
            {
                await proposer.ProposeAsync(InterimDecisions.Remove(due.Profile.Key), term, lost).ConfigureAwait(false);
            }

            await proposer.ProposeAsync(forget, term, lost).ConfigureAwait(false);
            LogLeft(due.Name);
        }
    }

    // The state learns of a vote after Raft. A voter without a record would never be replaced.
    private bool IsGettingVote(FleetNode node) =>
        Raft.Status.Configuration.Voters.Any(voter => voter.Value == node.RaftId)
        || (node.SummonedUnixMs != 0 && proposer.NowUnixMs - node.SummonedUnixMs <= 2 * voting.ChangeTimeout.TotalMilliseconds);

    [LoggerMessage(LogLevel.Information, "{Name} has left the fleet.")]
    private partial void LogLeft(string name);
}
