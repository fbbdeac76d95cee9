using Raft.Core.Groups;
using Raft.Core.Node;

namespace Raft.Jepsen.Simulation.Nodes;

/// <summary>A process whose node replicates the catalog, and whose groups run the ledger's state machine.</summary>
internal sealed record GroupsProcess(RaftNode Node, RaftGroupSetup Setup, NodeProcessClock Clock, SimulatedNodeScheduler Scheduler)
    : RunningNode(Node, Clock, Scheduler)
{
    public RaftGroups Groups { get; } = new(Setup);

    public override IReadOnlyList<LedgerReplica> Replicas =>
        [
            .. Groups
                .List()
                .Select(group => new LedgerReplica(
                    group.Raft,
                    Setup.Sessions ? group.Client : null,
                    group.GetStateMachine<LedgerMachine>()
                )),
        ];

    public override bool IsReady => base.IsReady && Groups.GetReadiness().State == RaftHealthState.Healthy;

    public override RaftHealth Health => base.Health is { State: not RaftHealthState.Healthy } catalog ? catalog : Groups.GetHealth();

    public override void Start()
    {
        base.Start();

        // The simulated storage lists its groups at once.
        Groups.StartAsync().GetAwaiter().GetResult();
    }

    public override async Task StopAsync()
    {
        await Groups.DisposeAsync();
        await base.StopAsync();
    }
}
