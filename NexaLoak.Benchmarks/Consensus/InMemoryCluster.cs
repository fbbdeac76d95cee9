using Raft.Core.Consensus;
using Raft.Core.Membership;

namespace NexaLoak.Benchmarks.Consensus;

/// <summary>Three cores in one thread, of which the first leads, with a network and disks that take no time.</summary>
internal sealed class InMemoryCluster
{
    private readonly Queue<Message> _network = new();
    private readonly InMemoryNode[] _nodes;

    public InMemoryCluster(RaftOptions? options = null)
    {
        var configuration = new ClusterConfiguration([new NodeId(1), new NodeId(2), new NodeId(3)]);
        _nodes = [.. configuration.Members.Select(id => new InMemoryNode(id, configuration, options ?? new RaftOptions()))];
        _nodes[0].Core.Campaign();
        Settle();
        if (_nodes[0].Core.Role != Role.Leader)
        {
            throw new InvalidOperationException("Node 1 was not elected.");
        }
    }

    /// <summary>Messages sent so far.</summary>
    public long Messages { get; private set; }

    /// <summary>Writes made so far, of all nodes.</summary>
    public long Writes => _nodes.Sum(static node => node.Writes);

    /// <summary>Proposes commands and carries messages until all nodes have committed them.</summary>
    /// <returns>The last one's index.</returns>
    public ulong Commit(ReadOnlyMemory<byte> command, int count)
    {
        RaftCore leader = _nodes[0].Core;
        ulong expected = leader.LastLogId.Index + (ulong)count;
        for (int i = 0; i < count; i++)
        {
            leader.Propose(command, forward: false, out _);
        }

        Settle();
        foreach (InMemoryNode node in _nodes)
        {
            node.Release();
        }

        ulong committed = leader.CommitIndex;
        return committed == expected && _nodes[2].Core.CommitIndex == committed
            ? committed
            : throw new InvalidOperationException("The batch is not committed everywhere.");
    }

    private void Settle()
    {
        foreach (InMemoryNode node in _nodes)
        {
            node.Drain(_network);
        }

        while (_network.TryDequeue(out Message message))
        {
            Messages++;
            InMemoryNode receiver = _nodes[(int)message.To.Value - 1];
            receiver.Core.Step(message);
            receiver.Drain(_network);
        }
    }
}
