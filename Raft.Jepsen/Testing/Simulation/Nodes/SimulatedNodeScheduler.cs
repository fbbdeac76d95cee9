using Raft.Core.Node.Scheduling;

namespace Raft.Jepsen.Simulation.Nodes;

/// <summary>Runs a node's work as events, in an order that the seed decides.</summary>
internal sealed class SimulatedNodeScheduler(NodeWorld world, NodeProcessClock clock) : NodeScheduler
{
    /// <summary>Microseconds for which the state machine is kept waiting each time.</summary>
    public long ApplyDelay { get; set; }

    public override TaskCreationOptions CompletionOptions => TaskCreationOptions.None;

    public override TimeProvider AwakeTime => clock;

    public override void Post(NodeWork kind, IThreadPoolWorkItem item)
        => clock.In(world.Random.Wait(50) + (kind == NodeWork.Apply ? ApplyDelay : 0), item.Execute);

    public override Task DelayAsync(TimeSpan delay, TimeProvider time, CancellationToken cancellationToken)
        => Task.Delay(delay, time, CancellationToken.None).WaitAsync(cancellationToken);

    public override Task CancelAsync(CancellationTokenSource source)
    {
        source.Cancel();
        return Task.CompletedTask;
    }

    public override ulong NextRandom() => world.Random.Next();
}
