using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Features.Provisioning;
using NexaLoak.Orchestrator.Fleet.Provisioning;
using NexaLoak.Orchestrator.Providers.Shell;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Provisioning;

/// <summary>What a new server gets for cloud-init, and how the fleet waits for its first boot.</summary>
public sealed class FirstStartTests
{
    private static readonly SshKey Key = new(new byte[32]);

    [Test]
    public void The_user_data_has_no_empty_list_and_authorizes_the_SSH_user()
    {
        string text = FirstStart.Describe(Key, Key, new CloudPlan { User = "admin" });

        Assert.That(text, Does.StartWith("#cloud-config\n").And.Not.Contain("[]"), "cloud-init's schema allows none");
        Assert.That($"{Parse(text)["users"]![0]!["name"]}", Is.EqualTo("admin"));
    }

    [Test]
    public async Task The_operator_key_is_installed_and_only_the_fleet_key_is_removed()
    {
        const string Own = $"{OperatorKeysTests.Ed25519} nexaloak";
        await using var fleet = new RentingFleet();
        fleet.Start(more: $""" "setUp": ["mine.sh"], "sshKeys": ["{Own}"], """);
        await fleet.ProvisionAsync();
        JsonNode user = Parse(fleet.Cloud.Servers.Single().Order.UserData)["users"]![0]!;
        string[] keys = [.. user["ssh_authorized_keys"]!.AsArray().Select(key => $"{key}")];
        Assert.That(keys, Has.Length.EqualTo(2));

        using var home = new TempDirectory();
        string file = Path.Combine(Directory.CreateDirectory(Path.Combine(home.Path, ".ssh")).FullName, "authorized_keys");
        await File.WriteAllLinesAsync(file, keys);
        string removal = fleet.Servers.Commands.First(one => one.Command.Contains("authorized_keys", StringComparison.Ordinal)).Command;
        using ProgramRun run = ProgramRun.StartCommand("env", $"HOME={home.Path}", "sh", "-c", removal);

        Assert.That((await run.WaitAsync()).ExitCode, Is.Zero);
        Assert.That(await File.ReadAllLinesAsync(file), Is.EqualTo([Own]));
    }

    [Test]
    public async Task A_server_that_runs_no_commands_yet_is_waited_for_and_one_whose_cloud_init_hangs_is_set_up()
    {
        await using var fleet = new RentingFleet();
        int attempts = 0;
        fleet.Servers.OnCommand = _ => fleet.Servers.FirstBootCode = ++attempts <= 6 ? 1 : 124;
        fleet.Start();

        Machine machine = await fleet.ProvisionAsync();

        Assert.That(fleet.Machines.Select(one => one.Id), Is.EqualTo([machine.Id]));
        Assert.That(fleet.Servers.Commands.Take(7).Select(one => one.Input), Has.All.Contains("cloud-init"), "nothing runs earlier");
    }

    private static JsonNode Parse(string userData) => JsonNode.Parse(userData.Split('\n', 2)[1])!;
}
