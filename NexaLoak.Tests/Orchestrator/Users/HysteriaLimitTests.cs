using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;
using System.Runtime.Versioning;
using NexaLoak.Orchestrator.Features.Vpn.Accounts;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Xray.Config;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Users;

/// <summary>Users and their limits on the Hysteria2 inbound of a real Xray.</summary>
[Parallelizable(ParallelScope.All)]
[UnsupportedOSPlatform("windows")]
[Slow]
public sealed class HysteriaLimitTests
{
    [TestCase("")]
    [TestCase(HysteriaInbound.Salamander)]
    public async Task Users_come_and_go_without_a_restart_and_their_open_downloads_are_counted(string mask)
    {
        const int Bytes = 4 << 20;
        await using var engine = LimitedEngine.Of(EngineKind.Xray);
        await engine.StartAsync(Inbound(mask));
        Stream other = await engine.ConnectAsync(await engine.StartAppAsync(2, 12));

        await engine.Running.FollowAsync(LimitedEngine.Users.Remove(["u1"]), CancellationToken.None);
        int app = await engine.StartAppAsync(1, 11);
        await Eventually.Holds(() => Listens(app), "the app starts");
        Assert.That(await SizedReplies.TryConnectAsync(app), Is.Null);

        await engine.Running.FollowAsync(LimitedEngine.Users, CancellationToken.None);
        Assert.That(await SizedReplies.TryGetAsync(await engine.ConnectAsync(app), Bytes), Is.True);
        Assert.That(await engine.CountAsync(), Is.EqualTo(Bytes).Within(1).Percent);
        Assert.That(await SizedReplies.TryGetAsync(other), Is.True);
    }

    [TestCase("", false)]
    [TestCase(HysteriaInbound.Salamander, true)]
    [Long]
    public async Task A_running_download_ends_with_its_users_access(string mask, bool usesDataPlane)
    {
        await using var engine = LimitedEngine.Of(EngineKind.Xray, usesDataPlane);
        await engine.StartAsync(Inbound(mask));
        Stream connection = await engine.ConnectAsync(await engine.StartAppAsync(1, 11));
        Stream neighbor = await engine.ConnectAsync(await engine.StartAppAsync(2, 11));
        await Eventually.Holds(() => engine.DevicesOf(1) == 1, "the connection is logged");
        Task<bool> download = SizedReplies.TryGetAsync(connection, int.MaxValue);
        await Eventually.HoldsAsync(async () => await engine.CountAsync() > 1 << 20, "the download runs");

        await engine.Running.FollowAsync(LimitedEngine.Users.Remove(["u1"]), CancellationToken.None);

        // The app notices only after its idle timeout.
        while (!download.IsCompleted)
        {
            await Task.Delay(TimeSpan.FromSeconds(1));
            Assert.That(await SizedReplies.TryGetAsync(neighbor), Is.True);
        }

        Assert.That(await download, Is.False);
    }

    [Test]
    public async Task A_session_that_sends_only_UDP_is_listed_and_ends_with_its_address([Values] bool usesDataPlane)
    {
        using var site = new UdpClient(new IPEndPoint(IPAddress.Loopback, 0));
        await using var engine = LimitedEngine.Of(EngineKind.Xray, usesDataPlane);
        await engine.StartAsync(Inbound(""), ((IPEndPoint)site.Client.LocalEndPoint!).Port);
        await engine.Running.FollowAsync(LimitedEngine.Users, CancellationToken.None);
        using var first = new UdpClient("127.0.0.1", await engine.StartAppAsync(1, 11));
        using var other = new UdpClient("127.0.0.1", await engine.StartAppAsync(2, 12));
        await Eventually.Holds(() => EngineLimitTests.Arrivals(site, (first, 1), (other, 2)).Distinct().Count() == 2, "both call");

        IReadOnlyList<OnlineUser> online = await engine.Running.ListOnlineAsync(CancellationToken.None);
        Assert.That(
            online.Select(user =>
                $"{FleetUsers.NumberIn(user.Label)} {user.Address} {LimitedEngine.Users.Served(0).ContainsKey(user.Label)}"
            ),
            Is.EquivalentTo(["1 127.0.11.1 True", "2 127.0.12.1 True"])
        );

        int inRow = 0;
        await Eventually.Holds(
            () =>
            {
                engine.Sessions.DropUdpFrom([IPAddress.Parse("127.0.11.1")]);
                byte[] arrived = EngineLimitTests.Arrivals(site, (first, 1), (other, 2));
                inRow = arrived.Contains((byte)1) ? 0 : inRow + arrived.Length;
                return inRow >= 100;
            },
            "only the other address's packets arrive"
        );
    }

    private static string Inbound(string mask) =>
        HysteriaInbound.Of(""" "listen": "${address}", "port": <port> """, mask, "${folder}/site.crt", "${folder}/site.key");

    private static bool Listens(int port) =>
        IPGlobalProperties.GetIPGlobalProperties().GetActiveTcpListeners().Any(one => one.Port == port);
}
