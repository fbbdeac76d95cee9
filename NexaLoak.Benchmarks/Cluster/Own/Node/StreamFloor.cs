using System.Net;
using Microsoft.AspNetCore.Builder;
using NexaLoak.Benchmarks.Cluster.Workload;
using NexaLoak.Benchmarks.Storage;
using NexaLoak.Benchmarks.Transport;
using Raft.Core.Consensus;
using Raft.Core.Log;
using Raft.Core.Membership;
using Raft.Core.Transport;
using Raft.Transport.Grpc;
using Raft.Transport.Grpc.Security;

namespace NexaLoak.Benchmarks.Cluster.Own.Node;

/// <summary>One round trip over the gRPC transport and one sync on each node, without a log, consensus or a state machine.</summary>
internal sealed class StreamFloor : IMeasuredNode, ITransportListener
{
    public const string Name = "floor-grpc";

    private const long FileBytes = 16 << 20;

    private static readonly TimeSpan _patience = TimeSpan.FromSeconds(1);

    private readonly NodeId _self;
    private readonly RawFile _file;
    private readonly GrpcRaftTransport _transport;
    private readonly NodeId[] _followers;
    private TaskCompletionSource _answered = new();
    private ulong _number;

    private StreamFloor(NodeId self, RawFile file, GrpcRaftTransport transport, NodeId[] followers)
        => (_self, _file, _transport, _followers) = (self, file, transport, followers);

    /// <inheritdoc/>
    public bool Leads => _followers.Length > 0;

    /// <inheritdoc/>
    public KeyValueState? State => null;

    /// <inheritdoc/>
    public long Syncs => -1;

    /// <inheritdoc/>
    public long Messages => -1;

    /// <summary>Runs a process. The arguments are those of <see cref="NodeArguments"/>.</summary>
    public static async Task<int> RunAsync(string[] args)
    {
        var arguments = NodeArguments.Read(args);
        int id = arguments.Ids[0];
        Dictionary<NodeId, Uri> addresses = arguments.Addresses.Index().ToDictionary(static at => new NodeId((ulong)at.Index + 1), static at => new Uri($"https://{at.Item}"));
        var self = new NodeId((ulong)id);
        using var credentials = PeerAuthentication.Load(Named(".crt"), Named(".key"), Path.Combine(arguments.Folder, "ca.crt"));
        await using var transport = new GrpcRaftTransport(new NodeIdentity(LocalCluster.Id, self), addresses, credentials);
        await using WebApplication server = TransportServer.Create(transport, IPEndPoint.Parse(arguments.Addresses[id - 1]), credentials);
        await server.StartAsync();
        using var file = new RawFile(Named(".log"), FileBytes);
        var node = new StreamFloor(self, file, transport, id == 1 ? [.. addresses.Keys.Where(other => other != self)] : []);
        transport.Start(node);
        await NodeCommands.ServeAsync([node]);
        return 0;

        string Named(string extension) => Path.Combine(arguments.Folder, id + extension);
    }

    /// <inheritdoc/>
    public async ValueTask<bool> WriteAsync(ReadOnlyMemory<byte> command)
    {
        var answered = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        Volatile.Write(ref _answered, answered);
        Volatile.Write(ref _number, _number + 1);
        foreach (NodeId follower in _followers)
        {
            Entry[] entries = command.IsEmpty ? [] : [new(1, _number, EntryType.Command, command)];
            _transport.Send(new Message { Type = MessageType.AppendRequest, From = _self, To = follower, Term = 1, LogIndex = _number, LogTerm = 1, Entries = entries });
        }

        _file.Store(command.Span);
        try
        {
            await answered.Task.WaitAsync(_patience);
            return true;
        }
        catch (TimeoutException)
        {
            return false;
        }
    }

    /// <inheritdoc/>
    public ValueTask<bool> ReadAsync() => WriteAsync(ReadOnlyMemory<byte>.Empty);

    /// <inheritdoc/>
    public bool OnMessage(in Message message)
    {
        if (message.Type == MessageType.AppendRequest)
        {
            foreach (Entry entry in message.Entries.Span)
            {
                _file.Store(entry.Payload.Span);
            }

            _transport.Send(new Message { Type = MessageType.AppendResponse, From = _self, To = message.From, Term = 1, LogIndex = message.LogIndex });
        }
        else if (message.LogIndex == Volatile.Read(ref _number))
        {
            // Not the slower follower's to an earlier write. Of the two answers to this one the first counts.
            Volatile.Read(ref _answered).TrySetResult();
        }

        return true;
    }

    /// <inheritdoc/>
    public void OnUnreachable(NodeId peer)
    {
        // The other process does not listen yet: the client tries again.
    }
}
