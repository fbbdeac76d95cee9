using System.Net.NetworkInformation;
using System.Runtime.Versioning;
using NexaLoak.Orchestrator.Features.Vpn.Engines;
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
        while (await Task.WhenAny(download, Task.Delay(TimeSpan.FromSeconds(1))) != download)
        {
            Assert.That(await SizedReplies.TryGetAsync(neighbor), Is.True);
        }

        Assert.That(await download, Is.False);
    }

    private static string Inbound(string mask) =>
        HysteriaInbound.Of(""" "listen": "${address}", "port": <port> """, mask, "${folder}/site.crt", "${folder}/site.key");

    private static bool Listens(int port) =>
        IPGlobalProperties.GetIPGlobalProperties().GetActiveTcpListeners().Any(one => one.Port == port);
}
