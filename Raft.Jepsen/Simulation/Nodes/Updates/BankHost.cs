using System.Collections.Immutable;
using System.Text.Json.Serialization;
using Raft.Core.Node;
using Raft.Core.Sessions;
using Raft.Core.StateMachine;

namespace Raft.Jepsen.Simulation.Nodes.Updates;

/// <summary>A host that runs the bank program that was last deployed to it.</summary>
internal sealed class BankHost(NodeWorld world, BankCluster cluster, RaftNodeOptions options)
    : SimulatedHost(world, cluster.Network, options)
{
    public BankCode Code { get; set; }

    public int Version { get; set; } = 1;

    /// <summary>The program cannot reproduce the acknowledged state.</summary>
    public bool IsFaulty { get; set; }

    /// <summary>Is added to each amount, as by a fault of this machine.</summary>
    public long Miscount { get; set; }

    public BankHistory History => cluster.History;

    public IBank? Bank { get; private set; }

    public RaftStatus? Status => Process?.Node.Status;

    public void Wipe()
    {
        Crash();
        Disk = new NodeDisk(World, World.Random.Next() | 1);
    }

    public void AcceptChangedState(long duration) =>
        Options = Options with { AcceptChangedStateUntil = NodeWorld.TimeOfDay(World.Now + duration) };

    protected override HostedProcess CreateProcess(NodeProcessClock clock, SimulatedNodeScheduler scheduler)
    {
        if (cluster.Mutant == NodeMutant.StateRecordDropped)
        {
            Disk.WriteStateRecord([]);
        }

        Bank = Code switch
        {
            BankCode.AddedMembers => CreateBank<Extended>(
                view => new(view.Balance, view.Credits, view.Note),
                kept => new(kept.Balance, kept.Credits, kept.Note)
            ),
            BankCode.RenamedInCode => CreateBank<Aliased>(view => new(view.Balance, view.Credits), kept => new(kept.Cents, kept.Credits)),
            BankCode.RenamedMember => CreateBank<Renamed>(view => new(view.Balance, view.Credits), kept => new(kept.Cents, kept.Credits)),
            BankCode.RemovedMember => CreateBank<Reduced>(view => new(view.Balance), kept => new(kept.Balance, 0)),
            _ => CreateBank<Account>(view => new(view.Balance, view.Credits), kept => new(kept.Balance, kept.Credits)),
        };
        return new HostedProcess(
            CreateNode(cluster.HasSessions ? SessionStateMachine.Over(Bank) : Bank, clock, scheduler),
            clock,
            scheduler
        );
    }

    /// <summary>A third of the programs have an immutable dictionary, so clusters and updates mix it with tables.</summary>
    private IBank CreateBank<T>(Func<AccountView, T> store, Func<T, AccountView> view) =>
        ((int)Id.Value + (int)Code + Version) % 3 == 0
            ? new Bank<ImmutableDictionary<string, T>, T>(this, [], static (state, key, value) => state.SetItem(key, value), store, view)
            : new Bank<Table<string, T>, T>(
                this,
                Table<string, T>.Empty,
                static (state, key, value) => state.SetItem(key, value),
                store,
                view
            );

    private sealed record Account(long Balance, int Credits);

    private sealed record Aliased([property: JsonPropertyName("Balance")] long Cents, int Credits);

    private sealed record Renamed(long Cents, int Credits);

    private sealed record Reduced(long Balance);

    private sealed record Extended(long Balance, int Credits, string? Note = null, string Currency = "EUR")
    {
        public ImmutableList<int> Limits { get; init; } = [100, 1000];

        public bool IsEven => Balance % 2 == 0;
    }
}
