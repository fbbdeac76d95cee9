using Grpc.Core;
using Grpc.Net.Client;
using Raft.Transport.Grpc.Peers;

namespace NexaLoak.Tests.Transport;

/// <summary>A call of Exchange, or of another method, that sends whatever bytes a test likes.</summary>
internal sealed class ExchangeCall : IDisposable
{
    private static readonly Marshaller<byte[]> _raw = new(static bytes => bytes, static bytes => bytes);

    private readonly GrpcChannel _channel;
    private readonly AsyncDuplexStreamingCall<byte[], byte[]> _call;

    public ExchangeCall(Uri address, Metadata headers, HttpMessageHandler? handler = null, string method = ExchangeHeaders.MethodName, string? service = null,
        DateTime? deadline = null, Action? onReply = null)
    {
        _channel = GrpcChannel.ForAddress(address, new GrpcChannelOptions { HttpHandler = handler ?? new SocketsHttpHandler(), DisposeHttpClient = true, MaxSendMessageSize = null });
        _call = _channel.CreateCallInvoker().AsyncDuplexStreamingCall(
            new Method<byte[], byte[]>(MethodType.DuplexStreaming, service ?? ExchangeHeaders.ServicePath[1..], method, _raw, _raw), null, new CallOptions(headers, deadline));
        Completion = ReadAsync(onReply);
    }

    public Task<Status> Completion { get; }

    public async Task WriteAsync(byte[] message)
    {
        // A write can outlive its call, and then only its own token ends it: see BlockedWriteTests.
        using var end = new CancellationTokenSource();
        try
        {
            Task write = _call.RequestStream.WriteAsync(message, end.Token);
            if (await Task.WhenAny(write, Completion).WaitAsync(Eventually.Limit) != write)
            {
                await end.CancelAsync();
            }

            await write;
        }
        catch (Exception e) when (e is RpcException or InvalidOperationException)
        {
            // The call has ended: its status says why.
        }
    }

    public void Dispose()
    {
        _call.Dispose();
        _channel.Dispose();
    }

    private async Task<Status> ReadAsync(Action? onReply)
    {
        try
        {
            while (await _call.ResponseStream.MoveNext(CancellationToken.None))
            {
                onReply?.Invoke();
            }

            return _call.GetStatus();
        }
        catch (RpcException e)
        {
            return e.Status;
        }
    }
}
