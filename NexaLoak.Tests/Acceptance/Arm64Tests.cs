using NUnit.Framework;

namespace NexaLoak.Tests.Acceptance;

/// <summary>The arm64 package under qemu-user. The kernel, systemd and V2Ray remain those of amd64.</summary>
[Acceptance]
[Nightly]
public sealed class Arm64Tests
{
    private const string Config = "/etc/nexaloak/nexaloak.json";
    private const string Subscriptions = "for user in alice bob; do nexaloak users show $user | grep -o 'https://.*'; done";

    private string _package = "";

    [OneTimeSetUp]
    public void FindPackage() => _package = Prerequisites.Variable("NEXALOAK_ARM64_PACKAGE", "arm64-package", "Run ./test.sh --arm64.");

    [Test]
    public async Task The_first_fleet_gets_a_certificate_imports_a_panel_and_survives_the_loss_of_its_leader()
    {
        await using World world = await World.StartAsync();
        Server n1 = (await EquipAsync(world, [.. FirstFleet.Servers, "workstation"]))[0];

        string printed = await world.FollowAsync("getting-started/manual-setup.md", "first-fleet", ("_amd64.deb", "_arm64.deb"));
        await FirstFleet.AssertServesAsync(world, FirstFleet.SubscriptionIn(printed), FirstFleet.Servers);
        await AssertIsEmulatedAsync(n1);

        await n1.CopyAsync(World.Script("panels/3x-ui/database.sql"), "x-ui.sql");
        ProgramResult import = await n1.TryAsync("nexaloak users import x-ui.sql");
        Assert.That(import.Text, Does.Contain("3 of 3 users were imported"));
        Assert.That(import.ExitCode, Is.EqualTo(3), "The fleet lacks the panel's inbounds.");
        Uri imported = FirstFleet.SubscriptionIn(await n1.RunAsync("nexaloak users show ben"));
        Assert.That(await VpnClient.FetchLinksAsync(world, imported), Does.Contain("b82d47e6-90c5-4f3a-8e17-d4a95c31f2b2"));

        Server leader = await world.ServerAsync((await n1.WaitAsync("nexaloak status --json | jq -er .leader")).Trim());
        await leader.CutPowerAsync();
        await FirstFleet.AssertServesAsync(world, imported, [.. FirstFleet.Servers.Where(name => name != leader.Name)]);
    }

    /// <summary>The fleet has one server, so no peer can replace data that it fails to read.</summary>
    [Test]
    public async Task It_opens_the_snapshot_and_the_log_that_amd64_wrote()
    {
        await using World world = await World.StartAsync();
        Server n1 = await world.ServerAsync("n1");
        await n1.InstallAsync("v2ray");
        using VpnClient client = await SingleVoter.SetUpAsync(world);
        await n1.RunAsync($"cp {Config} original.json; jq '.raft.snapshotEntries = 1' original.json >{Config}; systemctl restart nexaloak");
        await n1.WaitAsync("nexaloak status --json | jq -e '.snapshotIndex > 0'");
        await n1.RunAsync($"cat original.json >{Config}; systemctl restart nexaloak; nexaloak users add bob");
        string users = await n1.RunAsync(Subscriptions);

        await n1.RunAsync("systemctl kill --signal=KILL nexaloak; apt-get remove nexaloak");
        await EquipAsync(world, "n1");
        await n1.RunAsync("apt-get install ./nexaloak_*_arm64.deb");

        await AssertIsEmulatedAsync(n1);
        Assert.That(await n1.WaitAsync(Subscriptions), Is.EqualTo(users));
        Assert.That(await client.LoadPageAsync(), Is.EqualTo(n1.Address));
    }

    private static async Task AssertIsEmulatedAsync(Server server) =>
        Assert.That(await server.RunAsync("readlink /proc/$(systemctl show -P MainPID nexaloak)/exe"), Does.Contain("qemu-aarch64"));

    private async Task<Server[]> EquipAsync(World world, params string[] machines)
    {
        await ProgramRun.CheckAsync(World.Script("arm64"), "prepare");
        Server[] servers = await Task.WhenAll(machines.Select(world.ServerAsync));
        await Task.WhenAll(servers.Select(server => world.RunAsync(World.Script("arm64"), "equip", server.Address, _package)));
        return servers;
    }
}
