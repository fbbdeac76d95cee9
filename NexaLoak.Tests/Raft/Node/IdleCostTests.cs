using NUnit.Framework;
using Raft.Core.Consensus;
using Raft.Core.Membership;
using Raft.Core.Node;
using Raft.Core.Node.Scheduling;
using Raft.Core.Storage;
using Raft.Core.Transport;

namespace NexaLoak.Tests.Node;

/// <summary>What a node costs that has nothing to do: a process may have a thousand of them.</summary>
[Parallelizable(ParallelScope.All)]
internal sealed class IdleCostTests
{
    /// <summary>Must hold for unoptimized code too (DOTNET_TC_CallCountingDelayMs=FFFFFF): a busy process may never optimize it.</summary>
    [Test]
    public async Task Heartbeats_and_ticks_allocate_nothing()
    {
        using var loop = new LoopThread();
        var leader = new BusyLeader(loop.Id);
        var options = new RaftNodeOptions
        {
            Id = new NodeId(1),
            Configuration = new ClusterConfiguration([new NodeId(1), BusyLeader.Id]),
            TickInterval = TimeSpan.FromMilliseconds(1),
            Raft = new RaftOptions { ElectionTicks = 100_000 },
        };
        await using var node = new RaftNode(options, new MemoryStorage(), leader, new JournalMachine(), null, null, loop);
        node.Start();
        leader.Begin();
        await Eventually.Holds(() => leader.HasSeenNothingAllocated, "ten thousand heartbeats allocate nothing");
        await leader.DisposeAsync();
    }

    /// <summary>Runs the node's loop on one thread that does nothing else, so that its allocations can be counted.</summary>
    private sealed class LoopThread : NodeScheduler, IDisposable
    {
        private readonly Queue<IThreadPoolWorkItem?> _items = new();
        private readonly Thread _thread;

        public LoopThread()
        {
            _thread = new Thread(Run) { IsBackground = true };
            _thread.Start();
        }

        public int Id => _thread.ManagedThreadId;

        public override void Post(NodeWork kind, IThreadPoolWorkItem item)
        {
            if (kind == NodeWork.Loop)
            {
                Add(item);
            }
            else
            {
                base.Post(kind, item);
            }
        }

        public void Dispose() => Add(null);

        private void Add(IThreadPoolWorkItem? item)
        {
            lock (_items)
            {
                _items.Enqueue(item);
                Monitor.Pulse(_items);
            }
        }

        private void Run()
        {
            while (Take() is { } item)
            {
                item.Execute();
            }
        }

        private IThreadPoolWorkItem? Take()
        {
            lock (_items)
            {
                while (_items.Count == 0)
                {
                    Monitor.Wait(_items);
                }

                return _items.Dequeue();
            }
        }
    }

    /// <summary>Sends the next heartbeat within the answer to the last one, and counts the allocations of one thread.</summary>
    private sealed class BusyLeader(int thread) : IRaftTransport
    {
        public static readonly NodeId Id = new(2);

        private const int Heartbeats = 10_000;

        private ITransportListener? _listener;
        private int _answers;
        private long _allocated = -1;
        private volatile bool _isDone;

        public bool HasSeenNothingAllocated { get; private set; }

        public void Start(ITransportListener listener) => _listener = listener;

        public void Begin() => _listener!.OnMessage(new Message { Type = MessageType.HeartbeatRequest, From = Id, To = new NodeId(1), Term = 1 });

        public void Send(in Message message)
        {
            if (message.Type != MessageType.HeartbeatResponse || _isDone)
            {
                return;
            }

            if (Environment.CurrentManagedThreadId == thread && ++_answers == Heartbeats)
            {
                long allocated = GC.GetAllocatedBytesForCurrentThread();
                HasSeenNothingAllocated |= allocated == _allocated;
                (_answers, _allocated) = (0, allocated);
            }

            Begin();
        }

        public ValueTask DisposeAsync()
        {
            _isDone = true;
            return ValueTask.CompletedTask;
        }
    }
}
