using System.Net;
using System.Net.Http.Headers;
using System.Net.Sockets;
using Grpc.Core;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Core.Features;
using NUnit.Framework;
using Raft.Core.Membership;
using Raft.Transport.Grpc;
using Raft.Transport.Grpc.Peers;

namespace NexaLoak.Tests.Transport;

[TestFixture]
[Parallelizable(ParallelScope.All)]
public sealed class GrpcServerCallTests
{
    private const string Exchange = $"{ExchangeHeaders.ServicePath}/{ExchangeHeaders.MethodName}";

    private static readonly Dictionary<NodeId, Uri> _peers = new() { [new NodeId(1)] = new Uri("http://127.0.0.1:1") };

    [Test]
    public async Task A_malformed_frame_ends_the_call()
    {
        (TransportNode node, Uri address) = await StartAsync();
        await using (node)
        {
            using ExchangeCall call = Start(address);
            await call.WriteAsync([0]);

            Assert.That((await EndOf(call)).StatusCode, Is.EqualTo(StatusCode.InvalidArgument));
        }
    }

    [Test]
    public async Task A_frame_over_the_limit_ends_the_call()
    {
        (TransportNode node, Uri address) = await StartAsync();
        await using (node)
        {
            using ExchangeCall call = Start(address);
            await call.WriteAsync(new byte[new GrpcTransportOptions().MaxFrameBytes + 1]);

            Assert.That((await EndOf(call)).StatusCode, Is.EqualTo(StatusCode.ResourceExhausted));
        }
    }

    /// <summary>A few compressed bytes could become many.</summary>
    [Test]
    public async Task A_compressed_frame_ends_the_call()
    {
        (TransportNode node, Uri address) = await StartAsync();
        await using (node)
        {
            using ExchangeCall call = Start(address, new Metadata.Entry("grpc-internal-encoding-request", "gzip"));
            await call.WriteAsync(FrameCodecTests.Encode([TransportCluster.Heartbeat(1, 2)]));

            Assert.That((await EndOf(call)).StatusCode, Is.EqualTo(StatusCode.Unimplemented));
            Assert.That(node.Listener.Messages, Is.Empty);
        }
    }

    [Test]
    public async Task A_deadline_ends_the_call()
    {
        (TransportNode node, Uri address) = await StartAsync();
        await using (node)
        {
            using var call = new ExchangeCall(address, ExchangeHeaders.Create(TransportCluster.Identity(1), new NodeId(2)), deadline: DateTime.UtcNow.AddSeconds(1));

            Assert.That((await EndOf(call)).StatusCode, Is.EqualTo(StatusCode.DeadlineExceeded));
        }
    }

    [Test]
    public async Task An_unknown_method_is_unimplemented()
    {
        (TransportNode node, Uri address) = await StartAsync();
        await using (node)
        {
            using ExchangeCall call = Start(address, method: "Other");

            Assert.That(await EndOf(call), Has.Property("StatusCode").EqualTo(StatusCode.Unimplemented));
        }
    }

    [Test]
    public async Task An_unknown_service_is_unimplemented()
    {
        (TransportNode node, Uri address) = await StartAsync();
        await using (node)
        {
            using ExchangeCall call = Start(address, service: "other.Service");

            Assert.That((await EndOf(call)).StatusCode, Is.EqualTo(StatusCode.Unimplemented));
        }
    }

    [Test]
    public async Task A_newer_call_of_the_same_peer_takes_the_place_of_the_older_one()
    {
        (TransportNode node, Uri address) = await StartAsync();
        await using (node)
        {
            var accepted = new TaskCompletionSource();
            using ExchangeCall older = Start(address, onReply: accepted.SetResult);
            await accepted.Task.WaitAsync(Eventually.Limit);
            using ExchangeCall newer = Start(address);
            Status status = await EndOf(older);
            await newer.WriteAsync(FrameCodecTests.Encode([TransportCluster.Heartbeat(1, 2)]));

            Assert.That(status.StatusCode, Is.EqualTo(StatusCode.Aborted));
            await Eventually.Holds(() => !node.Listener.Messages.IsEmpty, "the newer call delivers");
        }
    }

    [Test]
    public async Task A_connection_that_breaks_fills_no_log_with_traces()
    {
        (TransportNode node, Uri address) = await StartAsync();
        await using (node)
        {
            using var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { LingerState = new LingerOption(true, 0) };
            var handler = new SocketsHttpHandler
            {
                ConnectCallback = async (context, cancellationToken) =>
                {
                    await socket.ConnectAsync(context.DnsEndPoint, cancellationToken);
                    return new NetworkStream(socket);
                },
            };
            var accepted = new TaskCompletionSource();
            using var broken = new ExchangeCall(address, ExchangeHeaders.Create(TransportCluster.Identity(1), new NodeId(2)), handler, onReply: accepted.SetResult);
            await accepted.Task.WaitAsync(Eventually.Limit);
            socket.Close();
            await EndOf(broken);
            await node.Transport.DisposeAsync();

            Assert.That(node.Log.Informations, Has.None.Contains("Error reading message"));
        }
    }

    [Test]
    public async Task Calls_end_when_the_transport_does()
    {
        (TransportNode node, Uri address) = await StartAsync();
        await using (node)
        {
            var accepted = new TaskCompletionSource();
            using ExchangeCall open = Start(address, onReply: accepted.SetResult);
            await accepted.Task.WaitAsync(Eventually.Limit);
            await node.Transport.DisposeAsync();
            using ExchangeCall late = Start(address);

            Assert.That((await EndOf(open)).StatusCode, Is.EqualTo(StatusCode.Unavailable));
            Assert.That((await EndOf(late)).StatusCode, Is.EqualTo(StatusCode.Unavailable));
        }
    }

    [Test]
    public async Task Whoever_speaks_no_grpc_is_told_so_by_http()
    {
        (TransportNode node, Uri address) = await StartAsync();
        await using (node)
        {
            using var client = new HttpClient { DefaultRequestVersion = HttpVersion.Version20, DefaultVersionPolicy = HttpVersionPolicy.RequestVersionExact };
            using var body = new StringContent("{}", MediaTypeHeaderValue.Parse("application/json"));
            using HttpResponseMessage response = await client.PostAsync(new Uri(address, Exchange), body);

            Assert.That(response.StatusCode, Is.EqualTo(HttpStatusCode.UnsupportedMediaType));
        }
    }

    [Test]
    public async Task A_call_may_be_silent_and_long()
    {
        // Kestrel lets nobody read this limit on HTTP/2, so a stand-in notes that it was lifted.
        var rate = new BodyRate();
        IHttpMaxRequestBodySizeFeature? size = null;
        (TransportNode node, Uri address) = await StartAsync(app => app.Use((context, next) =>
        {
            context.Features.Set<IHttpMinRequestBodyDataRateFeature>(rate);
            size = context.Features.Get<IHttpMaxRequestBodySizeFeature>();
            return next(context);
        }));
        await using (node)
        {
            var accepted = new TaskCompletionSource();
            using ExchangeCall call = Start(address, onReply: accepted.SetResult);
            await accepted.Task.WaitAsync(Eventually.Limit);

            Assert.That(rate.MinDataRate, Is.Null);
            Assert.That(size!.MaxRequestBodySize, Is.Null);
        }
    }

    private static async Task<(TransportNode Node, Uri Address)> StartAsync(Action<WebApplication>? map = null)
    {
        IPEndPoint endPoint = LoopbackPort.Reserve();
        var options = new GrpcTransportOptions { AllowPlaintextOnLoopback = true };
        TransportNode node = await TransportNode.StartAsync(TransportCluster.Identity(2), endPoint, _peers, authentication: null, options, map);
        return (node, new Uri($"http://{endPoint}"));
    }

    private static ExchangeCall Start(
        Uri address, Metadata.Entry? header = null, Action? onReply = null, string method = ExchangeHeaders.MethodName, string? service = null)
    {
        Metadata headers = ExchangeHeaders.Create(TransportCluster.Identity(1), new NodeId(2));
        if (header is not null)
        {
            headers.Add(header);
        }

        return new ExchangeCall(address, headers, method: method, service: service, onReply: onReply);
    }

    private static Task<Status> EndOf(ExchangeCall call) => call.Completion.WaitAsync(Eventually.Limit);

    private sealed class BodyRate : IHttpMinRequestBodyDataRateFeature
    {
        public MinDataRate? MinDataRate { get; set; } = new(bytesPerSecond: 240, gracePeriod: TimeSpan.FromSeconds(5));
    }
}
