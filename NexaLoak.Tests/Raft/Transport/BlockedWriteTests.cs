using Grpc.Core;
using NUnit.Framework;
using Raft.Core.Consensus;
using Raft.Core.Log;
using Raft.Core.Membership;
using Raft.Transport.Grpc;

namespace NexaLoak.Tests.Transport;

/// <summary>
/// When a server ends a call in the middle of a write, .NET's HTTP/2 client closes the stream but continues the write, which then waits
/// forever for flow-control credit. Only the write's own token ends that wait: the call's token and closing the connection do not.
/// </summary>
[Parallelizable(ParallelScope.All)]
public sealed class BlockedWriteTests
{
    private const int LargeBytes = 2 * RejectingServer.WindowBytes;

    [Test]
    public async Task The_transport_reports_the_loss_reconnects_and_stops([Values] bool snapshot)
    {
        using var server = new RejectingServer();
        var log = new LogSink();
        var listener = new RecordingListener();
        var transport = new GrpcRaftTransport(
            TransportCluster.Identity(1),
            new Dictionary<NodeId, Uri> { [new NodeId(2)] = server.Address },
            authentication: null,
            new GrpcTransportOptions { AllowPlaintextOnLoopback = true, KeepAliveInterval = TimeSpan.FromMinutes(1) },
            log.CreateLogger<GrpcRaftTransport>());
        transport.Start(listener);

        for (int call = 1; call <= 3; call++)
        {
            transport.Send(snapshot ? TransportCluster.Chunk(1, 2, LargeBytes) : LargeAppend());
            await server.RejectAsync(StatusCode.ResourceExhausted);
            await Eventually.Holds(() => listener.Unreachable.Count == call, $"the loss of call {call} is reported");
        }

        await transport.DisposeAsync().AsTask().WaitAsync(Eventually.Limit);
        Assert.That(log.Warnings, Has.Some.Contains("ResourceExhausted"));
        Assert.That(log.Failures, Is.Empty);
    }

    [Test]
    public async Task A_write_of_the_test_client_ends_with_the_call()
    {
        using var server = new RejectingServer();
        using var call = new ExchangeCall(server.Address, []);

        Task write = call.WriteAsync(new byte[LargeBytes]);
        await server.RejectAsync(StatusCode.ResourceExhausted);

        await write.WaitAsync(Eventually.Limit);
        Assert.That((await call.Completion).StatusCode, Is.EqualTo(StatusCode.ResourceExhausted));
    }

    private static Message LargeAppend() => TransportCluster.Heartbeat(1, 2) with
    {
        Type = MessageType.AppendRequest,
        Entries = new[] { new Entry(1, 1, EntryType.Command, new byte[LargeBytes]) },
    };
}
