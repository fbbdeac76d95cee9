using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Versions;
using NexaLoak.Orchestrator.Protos;
using Raft.Core.Node;

namespace NexaLoak.Orchestrator.Features.Versions;

/// <summary>Tells the leader of each term which kinds of commands this node knows, until the fleet's first agreement.</summary>
internal sealed class KindAnnouncer(IRaft raft, FleetState state, FleetProposer proposer, TimeProvider time) : BackgroundService
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    /// <inheritdoc/>
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var timer = new PeriodicTimer(Interval, time);
        do
        {
            if (CommandKinds.IsEstablished(state.View.Fleet))
            {
                return;
            }

            KindAnnouncements announced = state.Announcements;
            if (announced.Term != raft.Status.Term || !announced.ByNode.ContainsKey(raft.Id.Value))
            {
                proposer.TryForward(new Command { AnnounceKinds = new AnnounceKinds { Kinds = { CommandKinds.Known } } });
            }
        }
        while (await timer.WaitForNextTickAsync(stoppingToken).ConfigureAwait(false));
    }
}
