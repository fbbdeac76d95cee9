using Raft.Core.Sessions;
using Raft.Core.StateMachine;

namespace JobQueue;

/// <summary>The replicated queue. Every node applies the same orders in the same sequence, with the same log time.</summary>
internal sealed class Jobs(LogClock clock) : JsonStateMachine<Queue, Order, Job?>(new(0, Table<long, Job>.Empty))
{
    protected override (Queue, Job?) Apply(Queue state, Order command) => command.CarryOut(state, clock.GetUtcNow());
}
