using System.Diagnostics;
using NUnit.Framework;

namespace NexaLoak.Tests.Acceptance;

/// <summary>The manual's procedures for backups, and for a fleet that has lost all its voters.</summary>
[Acceptance]
[FaultCampaign]
public sealed class RestoreTests
{
    private const string Page = "guides/backup-and-restore.md";
    private const string Directory = $".config/nexaloak/fleets/{World.Domain}";
    private const string Restore = "--restore fleet.backup --recovery-file recovery.pem";

    /// <summary>It runs alone, because other worlds would take its CPU.</summary>
    [Test]
    [NonParallelizable]
    public async Task After_the_loss_of_all_machines_one_command_serves_the_old_subscription_within_five_minutes()
    {
        Prerequisites.Program("xray");
        await using World world = await World.StartAsync();
        Server[] machines = await Task.WhenAll(((string[])["workstation", "n1", "n7", "n8", "n9"]).Select(world.ServerAsync));
        (Server workstation, Server n1, Server n7) = (machines[0], machines[1], machines[2]);
        string pin = Releases.Repin("/usr/bin/nexaloak", await Releases.PublishXrayAsync(world));
        await workstation.InstallAsync();
        Uri subscription = FirstFleet.SubscriptionIn(await workstation.RunAsync($"{pin}\nnexaloak up root@{n1.Address} {UpFleet.Options}"));
        await workstation.RunAsync($"cp {Directory}/recovery.pem old.pem");
        await world.FollowAsync(Page, "backup-key");
        await world.FollowAsync(Page, "save-backup");
        await AssertRefusedAsync(workstation, $"nexaloak up root@{n7.Address} --restore fleet.backup", "n1 is still running");

        await workstation.RunAsync($"scp {Directory}/recovery.pem old.pem fleet.backup {n7.Address}:");
        await n1.CutPowerAsync();
        await workstation.RunAsync("rm -r .config/nexaloak *.pem backup.key fleet.backup token");
        await workstation.RunAsync($"scp '{n7.Address}:*.pem' {n7.Address}:fleet.backup .");
        await AssertRefusedAsync(
            workstation,
            $"nexaloak up root@{n7.Address} --restore fleet.backup --recovery-file old.pem",
            "another key"
        );

        long began = Stopwatch.GetTimestamp();
        string printed = await world.FollowAsync(Page, "restore");
        using (VpnClient client = await VpnClient.SubscribeAsync(world, subscription))
        {
            Assert.That(await client.LoadPageAsync(), Is.AnyOf(machines[2..].Select(server => server.Address).ToArray()));
            Assert.That(client.UsesReality);
        }

        world.Report($"the old subscription works {Stopwatch.GetElapsedTime(began).TotalSeconds:0} s after the restore began:\n{printed}");
        Assert.That(Stopwatch.GetElapsedTime(began), Is.LessThan(TimeSpan.FromMinutes(5)));
        Assert.That(printed, Does.Contain("Voters: n2, n3, n4.").And.Not.Contain("Warning"));
        await FirstFleet.AssertServesAsync(world, subscription, "n7", "n8", "n9");
        await workstation.RunAsync($"cmp recovery.pem {Directory}/recovery.pem");

        // The same backup again, now on the server itself, while DNS has the records of the first restore.
        await Task.WhenAll(machines[2..].Select(server => server.CutPowerAsync()));
        Server n6 = await world.ServerAsync("n6");
        await n6.InstallAsync();
        await workstation.RunAsync($"scp recovery.pem fleet.backup {n6.Address}:");
        await n6.CopyAsync(UpFleet.Xray!, "xray");
        world.Report(await n6.RunAsync($"nexaloak up localhost {Restore} --engine xray"));
        await FirstFleet.AssertServesAsync(world, subscription, "n6");
        await n6.RunAsync($"nexaloak up localhost {Restore} --engine xray");
    }

    [Test]
    public async Task A_fleet_without_a_recovery_file_serves_the_old_link_regains_its_exit_and_can_be_upgraded()
    {
        await using World world = await World.StartAsync();
        Uri link = await FirstFleet.SetUpAsync(world);
        Server workstation = await world.ServerAsync("workstation"),
            n5 = await world.ServerAsync("n5");
        await n5.InstallAsync("v2ray");
        await n5.RunAsync("ssh 203.0.113.1 nexaloak join-token --name n5 | nexaloak join -");
        await world.WaitForDnsAsync("n1", "n2", "n3", "n5");

        // The manual removes a server n4, which only has to be on the list.
        await workstation.RunAsync("ssh 203.0.113.1 nexaloak join-token --name n4 | nexaloak join - --out n4");
        await world.FollowAsync(Page, "backup-key");
        await workstation.RunAsync("ssh 203.0.113.1 nexaloak snapshot save fleet.backup; scp 203.0.113.1:fleet.backup .");
        foreach (string voter in (string[])["n1", "n2", "n3"])
        {
            await (await world.ServerAsync(voter)).CutPowerAsync();
        }

        Server n9 = await world.ServerAsync("n9");
        world.Report(
            await world.FollowAsync(Page, "restore", ("root@203.0.113.7 root@203.0.113.8 ", ""), ("recovery.pem", "backup.key --out fleet"))
        );
        await world.FollowAsync(Page, "confirm");

        await n5.WaitAsync("""nexaloak status --json | jq -e '.leader == "n6"'""");
        await world.WaitForDnsAsync("n5", "n9");
        using VpnClient client = await VpnClient.SubscribeAsync(world, link, n9.Address);
        Assert.That(await client.LoadPageAsync(), Is.EqualTo(n9.Address));
        Assert.That(await workstation.RunAsync("nexaloak admit --ask 203.0.113.9:7401"), Does.Match("n6 .* votes"));

        await n9.RunAsync($"nexaloak upgrade {await n9.RepackAsync("9.2")}");
        await n9.WaitAsync("dpkg-query -W -f '${Version} ${db:Status-Status}' nexaloak | grep -x '9.2 installed'");
        Assert.That(await client.LoadPageAsync(), Is.EqualTo(n9.Address));
    }

    private static async Task AssertRefusedAsync(Server machine, string command, string cause)
    {
        ProgramResult result = await machine.TryAsync(command);
        Assert.That((result.ExitCode, result.ErrorText.Contains(cause, StringComparison.Ordinal)), Is.EqualTo((1, true)), result.AllText);
    }
}
