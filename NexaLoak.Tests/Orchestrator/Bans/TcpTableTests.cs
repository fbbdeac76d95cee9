using System.Net;
using System.Net.Sockets;
using NexaLoak.Orchestrator.Features;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Bans;

/// <summary>The kernel's own view of connections, against real ones.</summary>
[Platform(Include = "Linux", Reason = "It speaks Linux's netlink.")]
[Parallelizable(ParallelScope.All)]
public sealed class TcpTableTests
{
    private const int Much = 300_000;

    [TestCase("127.0.0.1")]
    [TestCase("::")]
    public async Task Connections_of_one_port_are_listed_with_what_they_have_carried(string listen)
    {
        var address = IPAddress.Parse(listen);
        using var server = new TcpListener(address, 0);
        if (address.AddressFamily == AddressFamily.InterNetworkV6)
        {
            server.Server.DualMode = true;
        }

        server.Start();
        int port = ((IPEndPoint)server.LocalEndpoint).Port;
        using var idle = new TcpClient();
        await idle.ConnectAsync(IPAddress.Loopback, port);
        using Socket idleEnd = await server.AcceptSocketAsync();
        using var busy = new TcpClient();
        await busy.ConnectAsync(IPAddress.Loopback, port);
        using Socket busyEnd = await server.AcceptSocketAsync();
        Task sending = Task.Run(() => busyEnd.Send(new byte[Much]));
        await busy.GetStream().ReadExactlyAsync(new byte[Much]);
        await sending;

        // The last confirmation may be on its way.
        await Eventually.Holds(
            () => TcpTable.Read(port).Any(one => one.IsGood && one.Confirmed >= Much), "the kernel knows what has come through");
        List<TcpConnection> found = TcpTable.Read(port);
        Assert.That(
            TcpTable.ReadOpen(local => local == port).Where(one => one.Port == port).Select(one => (one.Inode, one.Peer)),
            Is.EquivalentTo(found.Select(one => (one.Inode, one.Remote))));

        Assert.That(found.Select(one => one.Remote), Is.EquivalentTo([End(idle), End(busy)]));
        Assert.That(found.Single(one => one.Remote.Equals(End(busy))).Confirmed, Is.GreaterThanOrEqualTo(Much));
        Assert.That(found, Has.All.Property("IsStalled").False.And.All.Property("IsHalfOpen").False);
    }

    [Test]
    public async Task Thousands_of_connections_are_listed_whole()
    {
        const int Many = 3_000;
        using var server = new TcpListener(IPAddress.Loopback, 0);
        server.Start(Many);
        var ends = new List<Socket>();
        try
        {
            for (int i = 0; i < Many; i++)
            {
                var client = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
                ends.Add(client);
                await client.ConnectAsync(server.LocalEndpoint);
                ends.Add(await server.AcceptSocketAsync());
            }

            Assert.That(TcpTable.Read(((IPEndPoint)server.LocalEndpoint).Port).Select(one => one.Remote.Port).Distinct().Count(), Is.EqualTo(Many));
        }
        finally
        {
            ends.ForEach(end => end.Dispose());
        }
    }

    // Whoever listens on all addresses, the user is at his IPv4 address.
    private static IPEndPoint End(TcpClient client) => new(IPAddress.Loopback, ((IPEndPoint)client.Client.LocalEndPoint!).Port);
}
