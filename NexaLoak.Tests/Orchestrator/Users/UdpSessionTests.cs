using System.Net;
using System.Net.Sockets;
using Microsoft.Win32.SafeHandles;
using NexaLoak.Orchestrator.Features;
using NexaLoak.Orchestrator.Features.Vpn.Connections;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Users;

/// <summary>How long a UDP session is remembered, and how its packets are dropped.</summary>
[Parallelizable(ParallelScope.All)]
public sealed class UdpSessionTests
{
    private static readonly AccessEntry Call = AccessEntry.Parse(
        "2026/01/02 03:04:05.678 from udp:[2001:db8::7]:9 accepted udp:192.0.2.1:3478 [ss >> out] email: nexaloak-user-1-0a1b2c3d",
        TimeSpan.Zero
    )!;

    [TestCase(true, true, true)]
    [TestCase(true, false, false)]
    [TestCase(false, false, true)]
    public void A_session_is_remembered_while_a_socket_that_may_serve_it_is_open(bool isDatagram, bool isUdpSocket, bool lasts)
    {
        var sessions = new UdpSessions();
        sessions.Update([], [(1, true)], TimeSpan.Zero);
        sessions.Update([isDatagram ? Call : Call with { IsDatagram = false }], [(1, true)], TimeSpan.Zero);
        sessions.Update([], [(1, true), (2, isUdpSocket)], TimeSpan.FromSeconds(2));
        sessions.Update([], [(1, true), (2, isUdpSocket), (3, true)], TimeSpan.FromMinutes(60));
        Assert.That(sessions.Known, Has.Count.EqualTo(lasts ? 1 : 0));

        sessions.Update([], [(1, true), (3, true)], TimeSpan.FromMinutes(63));
        Assert.That(sessions.Known, Has.Count.EqualTo(lasts ? 1 : 0), "the engine may still know the client");
        sessions.Update([], [(1, true), (3, true)], TimeSpan.FromMinutes(65));
        Assert.That(sessions.Known, Is.Empty);
    }

    [Test]
    public void A_block_ends_unless_it_is_renewed()
    {
        var sessions = new UdpSessions();
        sessions.Update([Call], [], TimeSpan.Zero);

        Assert.That(sessions.Block([Call.Connection], TimeSpan.Zero), Is.EqualTo(1));
        Assert.That(sessions.Block([Call.Connection], TimeSpan.FromSeconds(10)), Is.Zero);
        Assert.That(sessions.Blocked(TimeSpan.FromSeconds(20)), Is.EqualTo([IPEndPoint.Parse("[2001:db8::7]:9")]));
        Assert.That(sessions.Blocked(TimeSpan.FromSeconds(30)), Is.Empty);
    }

    [Test]
    public void The_block_of_a_QUIC_connection_outlasts_its_idle_timeout()
    {
        var sessions = new UdpSessions();
        sessions.Update([Call with { IsDatagram = false }], [], TimeSpan.Zero);

        sessions.Block([Call.Connection], TimeSpan.Zero);

        Assert.That(sessions.Blocked(TimeSpan.FromSeconds(40)), Has.Count.EqualTo(1));
        Assert.That(sessions.Blocked(TimeSpan.FromMinutes(1)), Is.Empty);
    }

    [Test]
    public void An_address_is_blocked_on_all_ports_until_its_connections_have_timed_out()
    {
        var sessions = new UdpSessions();

        sessions.Block([IPAddress.Parse("192.0.2.7")], TimeSpan.Zero);

        Assert.That(sessions.Blocked(TimeSpan.FromSeconds(40)), Is.EqualTo([IPEndPoint.Parse("192.0.2.7:0")]));
        Assert.That(sessions.Blocked(TimeSpan.FromMinutes(1)), Is.Empty);
    }

    [TestCase("127.0.0.1", "127.0.0.1", 0)]
    [TestCase("::", "127.0.0.1", 254)]
    [TestCase("::1", "::1", UdpFilter.MaxSources - 1)]
    public async Task The_filter_drops_one_source_port_and_no_other(string listen, string from, int position)
    {
        Prerequisites.Require(!listen.Contains(':', StringComparison.Ordinal) || Socket.OSSupportsIPv6, "ipv6");
        using var server = new Socket(IPAddress.Parse(listen).AddressFamily, SocketType.Dgram, ProtocolType.Udp);
        if (listen == "::")
        {
            server.DualMode = true;
        }

        server.Bind(new IPEndPoint(IPAddress.Parse(listen), 0));
        var target = new IPEndPoint(IPAddress.Parse(from), ((IPEndPoint)server.LocalEndPoint!).Port);
        using var blocked = new UdpClient(new IPEndPoint(target.Address, 0));
        using var neighbor = new UdpClient(new IPEndPoint(target.Address, 0));
        using var handle = new SafeFileHandle(server.Handle, ownsHandle: false);
        List<IPEndPoint> sources =
        [
            .. Enumerable.Range(1, UdpFilter.MaxSources - 1).Select(port => new IPEndPoint(IPAddress.Broadcast, port)),
        ];
        sources.Insert(position, (IPEndPoint)blocked.Client.LocalEndPoint!);

        UdpFilter.Set(handle, sources);
        blocked.Send([1], target);
        neighbor.Send([2], target);
        Assert.That(await ReceiveAsync(), Is.EqualTo(2));

        UdpFilter.Set(handle, []);
        blocked.Send([3], target);
        Assert.That(await ReceiveAsync(), Is.EqualTo(3));

        async Task<byte> ReceiveAsync()
        {
            byte[] packet = new byte[1];
            await server.ReceiveAsync(packet).WaitAsync(Eventually.Limit);
            return packet[0];
        }
    }
}
