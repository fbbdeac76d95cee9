using System.Net;
using System.Net.Sockets;
using NexaLoak.Orchestrator.Features;
using NexaLoak.Orchestrator.Features.Subscriptions.Quality;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Subscriptions.Quality;

/// <summary>The kernel's counters of real connections.</summary>
[Platform(Include = "Linux", Reason = "It speaks Linux's netlink.")]
internal sealed class KernelTcpStatisticsTests
{
    private const int Bytes = 50_000;

    [Test]
    public async Task A_connection_is_read_while_it_is_open_and_once_more_when_it_has_closed([Values("127.0.0.1", "::1")] string address)
    {
        using var statistics = new KernelTcpStatistics();
        using var server = new TcpListener(IPAddress.Parse(address), 0);
        server.Start();
        var local = (IPEndPoint)server.LocalEndpoint;
        using var client = new TcpClient(local.AddressFamily);
        await client.ConnectAsync(local);
        using Socket end = await server.AcceptSocketAsync();
        TcpStatistics open = statistics.Read(local.Port).Single();

        await Task.WhenAll(end.SendAsync(new byte[Bytes]), client.GetStream().ReadExactlyAsync(new byte[Bytes]).AsTask());
        client.Close();
        Assert.That(await end.ReceiveAsync(new byte[1]), Is.Zero);
        end.Close();

        // The side that closes last leaves the table as soon as its FIN, which counts as a byte, is acknowledged.
        TcpStatistics closed = default;
        await Eventually.Holds(
            () => (closed = statistics.Read(local.Port) is [.., var last] ? last : default).Acknowledged == Bytes + 1,
            "the kernel reports the end"
        );
        Assert.That((closed.Cookie, closed.Client), Is.EqualTo((open.Cookie, local.Address)));
        Assert.That((open.Packets, closed.Packets > 0, closed.MinRttMs is > 0 and < 1_000), Is.EqualTo((0L, true, true)));
    }
}
