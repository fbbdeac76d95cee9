using System.Net;
using DotNext.Net.Cluster.Consensus.Raft;
using DotNext.Net.Cluster.Consensus.Raft.StateMachine;
using NexaLoak.Benchmarks.Cluster.Workload;

namespace NexaLoak.Benchmarks.Cluster.Peers.DotNext;

/// <summary>A node of DotNext.Net.Cluster over TCP, with the write-ahead log of that library.</summary>
internal sealed class DotNextNode(RaftCluster cluster, KeyValueState state) : IMeasuredNode
{
    /// <inheritdoc/>
    public KeyValueState State => state;

    /// <inheritdoc/>
    public bool Leads => !cluster.LeadershipToken.IsCancellationRequested;

    /// <inheritdoc/>
    public long Syncs => -1;

    /// <inheritdoc/>
    public long Messages => -1;

    public static async Task<DotNextNode> StartAsync(int id, NodeArguments arguments)
    {
        var state = new KeyValueState();
        var machine = new DotNextStateMachine(state, Path.Combine(arguments.Folder, $"snapshots{id}"), arguments.SnapshotEntries);
        await machine.RestoreAsync();
        var options = new WriteAheadLog.Options
        {
            Location = Path.Combine(arguments.Folder, $"node{id}"),

            // With its defaults, memory-mapped chunks of 4 KiB, DotNext is two to four times slower under load.
            ChunkSize = 4 << 20,
            ConcurrencyLevel = 1024,
            MemoryManagement = WriteAheadLog.MemoryManagementStrategy.PrivateMemory,
        };
        var log = new WriteAheadLog(options, machine);
        await log.InitializeAsync();
        var configuration = new RaftCluster.TcpConfiguration(IPEndPoint.Parse(arguments.Listen[id - 1]))
        {
            LowerElectionTimeout = (int)arguments.ElectionTimeout.TotalMilliseconds,
            UpperElectionTimeout = 2 * (int)arguments.ElectionTimeout.TotalMilliseconds,
            PublicEndPoint = IPEndPoint.Parse(arguments.Addresses[id - 1]),
            SslOptions = MutualTls.Load(arguments.Folder, id),
            TransmissionBlockSize = 64 << 10,
            ColdStart = false,
            ConfigurationStorage = new FixedMembers(arguments.Addresses.Select(IPEndPoint.Parse)),
        };
        var cluster = new RaftCluster(configuration) { AuditTrail = log };
        await cluster.StartAsync(CancellationToken.None);
        return new DotNextNode(cluster, state);
    }

    /// <inheritdoc/>
    public async ValueTask<bool> WriteAsync(ReadOnlyMemory<byte> command)
    {
        try
        {
            await cluster.ReplicateAsync(command).ConfigureAwait(false);
            return true;
        }
        catch (InvalidOperationException)
        {
            // It does not lead, or does so no more.
            return false;
        }
    }

    /// <inheritdoc/>
    public async ValueTask<bool> ReadAsync()
    {
        try
        {
            await cluster.ApplyReadBarrierAsync().ConfigureAwait(false);
            return state.Contains(0);
        }
        catch (QuorumUnreachableException)
        {
            return false;
        }
    }
}
