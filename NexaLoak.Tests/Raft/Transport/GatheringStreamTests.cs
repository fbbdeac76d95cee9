using System.Net;
using System.Net.Sockets;
using NUnit.Framework;
using Raft.Transport.Grpc.Peers;

namespace NexaLoak.Tests.Transport;

/// <summary>When the bytes of a frame leave, on a real connection. Time passes only where a test says so.</summary>
[Parallelizable(ParallelScope.All)]
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
internal sealed class GatheringStreamTests : IDisposable
{
    private const int Record = 16 << 10;

    private readonly ManualTimeProvider _time = new();
    private readonly Socket _socket = new(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
    private readonly GatheringStream _stream;
    private readonly NetworkStream _peer;

    public GatheringStreamTests()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        _socket.Connect(listener.LocalEndpoint);
        _stream = new GatheringStream(_socket, _time);
        _peer = new NetworkStream(listener.AcceptSocket(), ownsSocket: true);
    }

    [TestCase(0)]
    [TestCase(Record)]
    public async Task What_is_small_or_not_announced_goes_at_once(int announced)
    {
        _stream.Expect(announced);
        await _stream.WriteAsync(new byte[10]);
        await ReceiveAsync(10);
    }

    [Test]
    public async Task A_large_frame_goes_when_it_is_whole()
    {
        _stream.Expect(2 * Record);
        await _stream.WriteAsync(new byte[Record]);
        Assert.That(_peer.DataAvailable, Is.False);
        await Task.WhenAll(_stream.WriteAsync(new byte[Record]).AsTask(), ReceiveAsync(2 * Record));
    }

    [TestCase(Record)]
    [TestCase(GatheringStream.PieceBytes + Record)]
    public async Task A_frame_whose_rest_does_not_come_holds_nothing_back_for_long(int written)
    {
        Task received = ReceiveAsync(written + 1);
        _stream.Expect(1 << 20);
        await _stream.WriteAsync(new byte[written]);
        _time.Advance(GatheringStream.Patience);
        await _stream.WriteAsync(new byte[1]);
        await received;
    }

    [Test]
    public async Task Bytes_keep_their_order_whatever_is_announced([Range(1, 4)] int seed)
    {
        var random = new Random(seed);
        byte[] sent = new byte[8 << 20];
        random.NextBytes(sent);
        _socket.SendBufferSize = 4 * Record;
        Task<byte[]> received = ReceiveAsync(sent.Length);
        for (ReadOnlyMemory<byte> rest = sent; !rest.IsEmpty;)
        {
            int count = Math.Min(rest.Length, random.Next(1 << random.Next(20)));
            _stream.Expect(random.Next(3) * random.Next(1 << 18));
            await _stream.WriteAsync(rest[..count]);
            rest = rest[count..];
            _time.Advance(random.Next(2) * GatheringStream.Patience);
        }

        _time.Advance(GatheringStream.Patience);
        Assert.That((await received).AsSpan().SequenceEqual(sent), Is.True);
    }

    [Test]
    public async Task The_next_write_is_told_when_what_was_held_could_not_be_sent()
    {
        _stream.Expect(1 << 20);
        await _stream.WriteAsync(new byte[Record]);
        _socket.Shutdown(SocketShutdown.Send);
        _time.Advance(GatheringStream.Patience);
        _stream.Expect(1 << 20);
        await Assert.ThatAsync(() => _stream.WriteAsync(new byte[1]).AsTask(), Throws.InstanceOf<IOException>());
    }

    public void Dispose()
    {
        _stream.Dispose();
        _socket.Dispose();
        _peer.Dispose();
    }

    private async Task<byte[]> ReceiveAsync(int count)
    {
        byte[] bytes = new byte[count];
        Task read = _peer.ReadExactlyAsync(bytes).AsTask();
        await Eventually.Holds(() => read.IsCompletedSuccessfully, $"{count} bytes have arrived");
        return bytes;
    }
}
