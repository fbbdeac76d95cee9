using System.Collections.Immutable;
using Raft.Core.Node;
using Raft.Core.Sessions;
using Raft.Core.StateMachine;
using Raft.Core.Transport;
using Raft.Jepsen.Simulation.Nodes;

namespace NexaLoak.Tests.Node.Durable;

/// <summary>A simulated member with a <see cref="DiskMachine"/> whose calls take virtual time.</summary>
internal sealed class DurableHost(NodeWorld world, NodeNetwork network, RaftNodeOptions options) : SimulatedHost(world, network, options)
{
    private readonly NodeNetwork _network = network;

    public MachineDisk Store { get; } = new();

    public bool IsDurable { get; set; } = true;

    public bool UsesSessions { get; set; }

    /// <summary>How many of the state machine's unflushed writes survive a crash, given their number. All by default.</summary>
    public Func<int, int> WritesKept { get; set; } = static unflushed => unflushed;

    /// <summary>Runs in the middle of each call of the state machine.</summary>
    public Func<DiskMachine.Step, CancellationToken, Task> OnStep { get; set; } = static (_, _) => Task.CompletedTask;

    /// <summary>Makes the state machine that the node runs, synchronous or not, from this process's <see cref="Machine"/>.</summary>
    public Func<DurableHost, object>? Substitute { get; set; }

    public DiskMachine Machine { get; private set; } = null!;

    public WatchedStorage Storage { get; private set; } = null!;

    public RaftClient Client { get; private set; } = null!;

    public RaftNode Node => Process!.Node;

    public ImmutableList<string> Lines => Store.Current.Lines;

    public override void Crash()
    {
        base.Crash();
        Store.CutPower(WritesKept(Store.Unflushed));
    }

    /// <summary>Changes the options from the next start.</summary>
    public void Configure(Func<RaftNodeOptions, RaftNodeOptions> change) => Options = change(Options);

    public void ReplaceRaftStorage(ulong storageId) => Disk = new NodeDisk(World, storageId);

    /// <summary>Ends the process, and gives the machine empty disks.</summary>
    public void Wipe()
    {
        Crash();
        ReplaceRaftStorage(World.Random.Next() | 1);
        Store.Reset(MachineDisk.Image.Empty);
    }

    protected override HostedProcess CreateProcess(NodeProcessClock clock, SimulatedNodeScheduler scheduler)
    {
        if (!IsDurable)
        {
            Store.Reset(MachineDisk.Image.Empty);
        }

        Machine = new DiskMachine(Store, (step, stop) => StepAsync(clock, step, stop));
        Storage = new WatchedStorage(Disk);
        IRaftTransport transport = _network.CreateTransport(Id, clock);
        RaftNode node = (Substitute?.Invoke(this) ?? (IsDurable ? Machine : new VolatileMachine(Machine))) switch
        {
            IStateMachine plain => new(Options, Storage, transport, WithSessions(plain), clock, logger: null, scheduler),
            var other => new(Options, Storage, transport, WithSessions((IAsyncStateMachine)other), clock, logger: null, scheduler),
        };
        var retries = new RaftSessionOptions { RetryFor = TimeSpan.FromSeconds(5), KeepAlive = Timeout.InfiniteTimeSpan };
        Client = new RaftClient(node, retries, clock);
        return new HostedProcess(node, clock, scheduler);
    }

    private IStateMachine WithSessions(IStateMachine machine) => UsesSessions ? SessionStateMachine.Over(machine) : machine;

    private IAsyncStateMachine WithSessions(IAsyncStateMachine machine) => UsesSessions ? AsyncSessionStateMachine.Over(machine) : machine;

    private async Task StepAsync(NodeProcessClock clock, DiskMachine.Step step, CancellationToken stop)
    {
        await OnStep(step, stop);
        if (!World.OneIn(4))
        {
            var elapsed = new TaskCompletionSource();
            clock.In(World.Random.Wait((step == DiskMachine.Step.Apply ? 2 : 20) * NodeWorld.Millisecond), elapsed.SetResult);
            await elapsed.Task;
        }

        // A crash stops the node at once, so an ended process writes nothing more.
        stop.ThrowIfCancellationRequested();
    }
}
