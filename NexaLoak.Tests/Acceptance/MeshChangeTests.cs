using NUnit.Framework;

namespace NexaLoak.Tests.Acceptance;

/// <summary>Changes of the mesh reach the kernel through the package's root service.</summary>
[Acceptance]
public sealed class MeshChangeTests
{
    private const string NoMesh = "test -z \"$(ip -brief link | grep nexa)\"";

    [Test]
    public async Task Every_change_arrives_and_a_seized_server_loses_its_links()
    {
        await using World world = await World.StartAsync();
        Server[] servers = await Task.WhenAll(FirstFleet.Servers.Select(world.ServerAsync));
        (Server n1, Server n2, Server n3) = (servers[0], servers[1], servers[2]);
        await Task.WhenAll(servers.Select(server => server.InstallAsync("v2ray", "nftables", "wireguard-tools", "wireguard-go")));
        using VpnClient client = await SingleVoter.SetUpAsync(world);
        foreach (Server exit in servers[1..])
        {
            await exit.RunAsync($"nexaloak join \"$(ssh root@{n1.Address} nexaloak join-token --name {exit.Name})\"");
        }

        await n1.RunAsync("nexaloak mesh on; nexaloak mesh set SendPingInterval=2");
        await Task.WhenAll(servers.Select(ReachesAllAsync));

        world.Report("routes follow each change");
        for (int i = 0; i < 3; i++)
        {
            await n1.RunAsync("nexaloak mesh latency n2 n3 5000");
            await n2.WaitAsync("ip route get 10.77.0.3 | grep 'via 10.77.0.1'");
            await n1.RunAsync("nexaloak mesh latency n2 n3 1");
            await n2.WaitAsync("ip route get 10.77.0.3 | grep '^10.77.0.3 dev nexamesh2'");
        }

        world.Report("the mesh returns after a power cut");
        await n2.CutPowerAsync();
        await n2.BootAsync();
        await ReachesAllAsync(n2);

        world.Report("n3 is seized, and n2 removed");
        await n3.RunAsync("systemctl stop nexaloak");
        await n3.WaitAsync("ping -c1 -W2 10.77.0.1");
        await n1.RunAsync("nexaloak remove n3 --seized");
        await n1.WaitAsync("test \"$(wg show nexalink1 allowed-ips | cut -f2)\" = 10.78.0.2/32");
        await n2.WaitAsync("test \"$(wg show nexalink2 allowed-ips | cut -f2)\" = 10.78.0.1/32");
        Assert.That((await n3.TryAsync("ping -c1 -W2 10.77.0.1 || ping -c1 -W2 10.77.0.2")).ExitCode, Is.EqualTo(1));

        await n1.RunAsync("nexaloak remove n2 --wait 0");
        await n2.WaitAsync(NoMesh);
        await n1.RunAsync("nexaloak mesh off");
        await n1.WaitAsync(NoMesh);
        Assert.That(await client.LoadPageAsync(), Is.EqualTo(n1.Address));
    }

    private static Task ReachesAllAsync(Server server) => server.WaitAsync("for i in 1 2 3; do ping -c1 -W2 10.77.0.$i; done");
}
