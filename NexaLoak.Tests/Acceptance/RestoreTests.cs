using NUnit.Framework;

namespace NexaLoak.Tests.Acceptance;

/// <summary>The manual's procedures for backups, and for a fleet that has lost all its voters.</summary>
[Acceptance]
[FaultCampaign]
public sealed class RestoreTests
{
    [Test]
    public async Task A_restored_server_serves_the_old_link_regains_its_exit_and_can_be_upgraded()
    {
        await using World world = await World.StartAsync();
        Uri link = await FirstFleet.SetUpAsync(world);
        Server workstation = await world.ServerAsync("workstation"), n5 = await world.ServerAsync("n5");
        await n5.InstallAsync("v2ray");
        await n5.RunAsync("ssh 203.0.113.1 nexaloak join-token --name n5 | nexaloak join -");
        await world.WaitForDnsAsync("n1", "n2", "n3", "n5");

        // The manual removes a server n4, which only has to be on the list.
        await workstation.RunAsync("ssh 203.0.113.1 nexaloak join-token --name n4 | nexaloak join - --out n4");
        await world.FollowAsync("guides/backup-and-restore.md", "backup");
        foreach (string voter in (string[])["n1", "n2", "n3"])
        {
            await (await world.ServerAsync(voter)).CutPowerAsync();
        }

        await world.FollowAsync("guides/backup-and-restore.md", "restore");
        await world.FollowAsync("guides/backup-and-restore.md", "confirm");

        Server n9 = await world.ServerAsync("n9");
        await n5.WaitAsync("""nexaloak status --json | jq -e '.leader == "n9"'""");
        await world.WaitForDnsAsync("n5", "n9");
        using VpnClient client = await VpnClient.SubscribeAsync(world, link, n9.Address);
        Assert.That(await client.LoadPageAsync(), Is.EqualTo(n9.Address));
        Assert.That(await workstation.RunAsync("nexaloak admit --authority fleet --ask 203.0.113.9:7401"), Does.Match("n9 .* votes"));

        await n9.RunAsync($"nexaloak upgrade {await n9.RepackAsync("9.2")}");
        await n9.WaitAsync("dpkg-query -W -f '${Version} ${db:Status-Status}' nexaloak | grep -x '9.2 installed'");
        Assert.That(await client.LoadPageAsync(), Is.EqualTo(n9.Address));
    }
}
