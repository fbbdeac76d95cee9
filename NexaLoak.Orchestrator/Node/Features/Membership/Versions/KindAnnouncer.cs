using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Membership.Versions;
using NexaLoak.Orchestrator.Protos;
using Raft.Core.Node;

namespace NexaLoak.Orchestrator.Features.Membership.Versions;

/// <summary>Tells the leader of each term which kinds of commands this node knows, until the fleet's first agreement.</summary>
internal sealed class KindAnnouncer(IRaft raft, FleetState state, FleetProposer proposer, TimeProvider time, ILogger<KindAnnouncer> logger)
    : Controller(time, logger)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    /// <inheritdoc/>
    public override Placement Placement => Placement.Voters;

    /// <inheritdoc/>
    protected override Trigger Trigger => Trigger.NowAndEvery(Interval);

    /// <inheritdoc/>
    protected override Task ReconcileAsync(CancellationToken cancellationToken)
    {
        if (CommandKinds.IsEstablished(state.View.Fleet))
        {
            Complete();
            return Task.CompletedTask;
        }

        KindAnnouncements announced = state.Announcements;
        if (announced.Term != raft.Status.Term || !announced.ByNode.ContainsKey(raft.Id.Value))
        {
            proposer.TryForward(new Command { AnnounceKinds = new AnnounceKinds { Kinds = { CommandKinds.Known } } });
        }

        return Task.CompletedTask;
    }
}
