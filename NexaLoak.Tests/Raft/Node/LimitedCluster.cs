using Raft.Core.Consensus;
using Raft.Core.Membership;
using Raft.Core.Node;
using Raft.Core.Node.Snapshots;
using Raft.Core.Transport;
using Raft.Storage.Faster;

namespace NexaLoak.Tests.Node;

/// <summary>Real nodes in one process, each on a real storage with pages of its own size.</summary>
internal sealed class LimitedCluster : IAsyncDisposable
{
    private readonly TempDirectory _directory = new();
    private readonly InMemoryNetwork _network = new();
    private readonly List<IAsyncDisposable> _parts = [];

    /// <param name="pageBytes">Sizes of the nodes' pages.</param>
    /// <param name="raft">Limits of all nodes.</param>
    /// <param name="wrap">Changes their transports.</param>
    public LimitedCluster(int[] pageBytes, RaftOptions? raft = null, Func<IRaftTransport, IRaftTransport>? wrap = null)
    {
        var members = new ClusterConfiguration(Enumerable.Range(1, pageBytes.Length).Select(id => new NodeId((ulong)id)));
        foreach (int size in pageBytes)
        {
            var id = new NodeId((ulong)Nodes.Count + 1);
            IRaftTransport transport = _network.CreateTransport(id);
            FasterRaftStorage storage = FasterRaftStorage.Open(new FasterStorageOptions
            {
                Directory = Path.Combine(_directory.Path, $"{id}"), PageBytes = size, MemoryBytes = 2 * size, SegmentBytes = Math.Max(size, 1 << 20),
            });
            RaftNodeOptions options = RealTime.ToleratingSlowDisks(new()
            {
                Id = id,
                Configuration = members,
                TickInterval = RealTime.Tick,
                Raft = raft ?? new RaftOptions(),
                Snapshots = new SnapshotPolicy { Entries = 4 },
            });
            Machines.Add(new JournalMachine());
            Nodes.Add(new RaftNode(options, storage, wrap?.Invoke(transport) ?? transport, Machines[^1]));
            _parts.AddRange([storage, transport, Nodes[^1]]);
        }

        Nodes.ForEach(node => node.Start());
    }

    public List<RaftNode> Nodes { get; } = [];

    public List<JournalMachine> Machines { get; } = [];

    /// <summary>Has the first node lead.</summary>
    public async Task<RaftNode> LeaderAsync()
    {
        await Eventually.HoldsAsync(
            async () =>
            {
                if (Nodes.FirstOrDefault(node => node.Status.Role == Role.Leader) is { } leader && leader != Nodes[0])
                {
                    try
                    {
                        await leader.TransferLeadershipAsync(Nodes[0].Id);
                    }
                    catch (Exception refusal) when (refusal is NotLeaderException or LeadershipTransferException)
                    {
                        // Another election came in between: look again.
                    }
                }

                return Nodes[0].Status.Role == Role.Leader;
            },
            "the first node leads");
        return Nodes[0];
    }

    public async ValueTask DisposeAsync()
    {
        _parts.Reverse();
        foreach (IAsyncDisposable part in _parts)
        {
            await part.DisposeAsync();
        }

        _directory.Dispose();
    }
}
