using System.Net;
using System.Net.Sockets;
using NUnit.Framework;
using Raft.Transport.Grpc.Peers;

namespace NexaLoak.Tests.Containers;

internal sealed class PeerDialerTests
{
    [Test]
    public async Task A_name_that_appears_late_and_then_moves_is_followed()
    {
        using var peer = new TwoAddresses();
        Task<IPAddress[]> answer = Task.FromException<IPAddress[]>(new SocketException((int)SocketError.HostNotFound));
        var dialer = new PeerDialer(peer.Name, _ => answer);
        await Assert.ThatAsync(() => DialAsync(dialer), Throws.TypeOf<SocketException>());

        answer = Task.FromResult<IPAddress[]>([peer.Old]);
        Assert.That(await DialAsync(dialer), Is.EqualTo(peer.Old));
        dialer.Confirm();
        answer = Task.FromResult<IPAddress[]>([peer.New]);
        Assert.That(await DialAsync(dialer), Is.EqualTo(peer.New));
    }

    [Test]
    public async Task An_address_where_the_peer_does_not_answer_does_not_hide_the_next()
    {
        using var peer = new TwoAddresses();
        var dialer = new PeerDialer(peer.Name, _ => Task.FromResult<IPAddress[]>([peer.Old, peer.New]));

        Assert.That(await DialAsync(dialer), Is.EqualTo(peer.Old));
        Assert.That(await DialAsync(dialer), Is.EqualTo(peer.New));
        dialer.Confirm();
        Assert.That(await DialAsync(dialer), Is.EqualTo(peer.New), "the address that worked stays first");
        Assert.That(await DialAsync(dialer), Is.EqualTo(peer.Old), "no address is given up for good");
    }

    [Test]
    public async Task A_refusal_leads_to_the_next_address_at_once_and_is_reported_when_all_refuse()
    {
        using var peer = new TwoAddresses();
        IPAddress closed = LoopbackPort.Reserve().Address;
        IPAddress[] addresses = [closed, peer.New];
        var dialer = new PeerDialer(peer.Name, _ => Task.FromResult(addresses));
        Assert.That(await DialAsync(dialer), Is.EqualTo(peer.New));

        addresses = [closed];
        await Assert.ThatAsync(
            () => DialAsync(dialer),
            Throws.TypeOf<SocketException>().With.Property("SocketErrorCode").EqualTo(SocketError.ConnectionRefused)
        );
    }

    [Test]
    public async Task A_lookup_that_outlasts_the_timeout_serves_the_next_attempt()
    {
        using var peer = new TwoAddresses();
        List<TaskCompletionSource<IPAddress[]>> lookups = [];
        var dialer = new PeerDialer(peer.Name, _ =>
        {
            lookups.Add(new TaskCompletionSource<IPAddress[]>());
            return lookups[^1].Task;
        });
        using var timeout = new CancellationTokenSource();
        Task<Socket> first = dialer.ConnectAsync(timeout.Token);
        await timeout.CancelAsync();
        await Assert.ThatAsync(() => first, Throws.InstanceOf<OperationCanceledException>());

        Task<IPAddress> second = DialAsync(dialer);
        lookups.Single().SetResult([peer.New]);
        Assert.That(await second, Is.EqualTo(peer.New));
    }

    private static async Task<IPAddress> DialAsync(PeerDialer dialer)
    {
        using Socket socket = await dialer.ConnectAsync(default).WaitAsync(Eventually.Limit);
        return ((IPEndPoint)socket.RemoteEndPoint!).Address;
    }

    /// <summary>Two loopback addresses that accept connections on the same port.</summary>
    private sealed class TwoAddresses : IDisposable
    {
        private readonly Socket _old = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        private readonly Socket _new = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);

        public TwoAddresses()
        {
            IPEndPoint reserved = LoopbackPort.Reserve();
            (Old, New) = (reserved.Address, LoopbackPort.Reserve().Address);
            Name = new Uri($"https://peer.test:{reserved.Port}");
            _old.Bind(reserved);
            _new.Bind(new IPEndPoint(New, reserved.Port));
            _old.Listen();
            _new.Listen();
        }

        public Uri Name { get; }

        public IPAddress Old { get; }

        public IPAddress New { get; }

        public void Dispose()
        {
            _old.Dispose();
            _new.Dispose();
        }
    }
}
