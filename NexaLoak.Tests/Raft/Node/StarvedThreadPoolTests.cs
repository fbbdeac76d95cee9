using System.Collections.Concurrent;
using NUnit.Framework;
using Raft.Core.Consensus;
using Raft.Core.Membership;
using Raft.Core.Node;
using Raft.Core.Node.Scheduling;
using Raft.Core.Storage;
using Raft.Core.Transport;

namespace NexaLoak.Tests.Node;

internal sealed class StarvedThreadPoolTests
{
    [Test]
    public async Task A_leader_sends_heartbeats_while_the_thread_pool_runs_none_of_its_work([Values] bool growThreadPool)
    {
        (NodeId leader, NodeId learner) = (new NodeId(1), new NodeId(2));
        var pool = new StarvablePool();
        int heartbeats = 0;
        var transport = new TamperingTransport(new InMemoryNetwork().CreateTransport(leader), message =>
        {
            Interlocked.Add(ref heartbeats, message.Type == MessageType.HeartbeatRequest && pool.IsStarved ? 1 : 0);
            return null;
        });
        var options = new RaftNodeOptions
        {
            Id = leader,
            Configuration = new ClusterConfiguration([leader], learners: [learner]),
            TickInterval = TimeSpan.FromMilliseconds(10),
            GrowThreadPool = growThreadPool,
        };
        await using var node = new RaftNode(options, new MemoryStorage(), transport, new JournalMachine(), time: null, logger: null, pool);
        node.Start();
        await node.WhenReadyAsync().WaitAsync(Eventually.Limit);

        pool.IsStarved = true;
        await Eventually.Holds(() => Volatile.Read(ref heartbeats) >= 20, "heartbeats go on");
        pool.Recover();

        Assert.That(pool.WasAskedToGrow, Is.EqualTo(growThreadPool));
        Assert.That((await node.ProposeAsync(NodeCluster.Command("x")).AsTask().WaitAsync(Eventually.Limit)).Term, Is.EqualTo(2));
    }

    private sealed class StarvablePool : NodeScheduler
    {
        private readonly ConcurrentQueue<IThreadPoolWorkItem> _waiting = new();

        public bool IsStarved { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

        public bool WasAskedToGrow { get => Volatile.Read(ref field); private set => Volatile.Write(ref field, value); }

        public override bool AddThreads() => WasAskedToGrow = true;

        public override void Post(NodeWork kind, IThreadPoolWorkItem item)
        {
            _waiting.Enqueue(item);
            Dispatch();
        }

        public void Recover()
        {
            IsStarved = false;
            Dispatch();
        }

        private void Dispatch()
        {
            while (!IsStarved && _waiting.TryDequeue(out IThreadPoolWorkItem? item))
            {
                base.Post(NodeWork.Loop, item);
            }
        }
    }
}
