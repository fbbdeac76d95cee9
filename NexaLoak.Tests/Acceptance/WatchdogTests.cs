using NUnit.Framework;

namespace NexaLoak.Tests.Acceptance;

/// <summary>systemd restarts a hung node or data plane, and nothing else.</summary>
[Acceptance]
[FaultCampaign]
public sealed class WatchdogTests
{
    private const string Units = "nexaloak nexaloak-data-plane";
    private const string DataPlanePid = "systemctl show -P MainPID nexaloak-data-plane";

    [Test]
    public async Task Frozen_services_recover_and_a_rollback_keeps_the_data_plane()
    {
        await using World world = await World.StartAsync();
        Server server = await world.ServerAsync("n1");
        await server.InstallAsync("v2ray");
        await server.RunAsync("systemctl disable --now v2ray");
        using VpnClient alice = await SingleVoter.SetUpAsync(world);

        string frozen = (await server.RunAsync(DataPlanePid)).Trim();
        await server.RunAsync($"systemctl kill --signal=STOP {Units}");
        await server.WaitAsync($"test ! -e /proc/{frozen}");
        Assert.That(await alice.LoadPageAsync(), Is.EqualTo(server.Address));
        await server.WaitAsync("systemctl show -P NRestarts nexaloak | grep -x 1");

        // The units of earlier versions have no watchdog.
        string running = await server.RunAsync(DataPlanePid);
        await server.RunAsync(
            """
            dpkg-deb --raw-extract nexaloak_*.deb earlier
            sed -i /^Watchdog/d earlier/usr/lib/systemd/system/*.service
            dpkg-deb -Znone --build earlier earlier.deb
            dpkg -i earlier.deb
            """
        );
        const string LastHeartbeat = "systemctl show -P WatchdogTimestampMonotonic nexaloak-data-plane";
        await server.WaitAsync($"test $({LastHeartbeat}) -gt {(await server.RunAsync(LastHeartbeat)).Trim()}");
        Assert.That(await server.RunAsync(DataPlanePid), Is.EqualTo(running));
    }
}
