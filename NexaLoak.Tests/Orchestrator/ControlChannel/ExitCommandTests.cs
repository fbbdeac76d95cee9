using NexaLoak.Orchestrator.Xray.Presets;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.ControlChannel;

/// <summary>Commands that an operator runs on an exit node.</summary>
[Platform(Include = "Linux", Reason = "Each server needs an address of 127.0.0.0/8 to itself.")]
[Parallelizable]
[Long]
public sealed class ExitCommandTests
{
    [Test]
    public async Task Commands_that_change_the_fleet_name_the_voters()
    {
        await using GrowingFleet fleet = await GrowingFleet.StartAsync();
        await fleet.AddAsync(2);
        string config = Path.Combine(fleet.Root, "service.json");
        await File.WriteAllTextAsync(config, ExampleDocument.Text);

        string[][] commands = [["vpn", "set", config], ["users", "add", "ada", "--json"], ["join-token"], ["mesh", "on"], ["dns", "adopt"]];
        foreach (string[] command in commands)
        {
            ProgramResult result = await ProgramRun.RunAsync([.. command, "--config", fleet.FolderOf(2)]);

            Assert.That(result.ExitCode, Is.EqualTo(1), command[0]);
            Assert.That(string.Concat(result.Errors), Does.EndWith($"on a voter: n1 ({fleet.AddressOf(1)})."), command[0]);
        }

        Assert.That(await fleet.CommandAsync(2, "vpn", "set", config, "--dry-run"), Does.Contain("nothing was changed"));
    }

    [Test]
    public async Task A_server_rejoins_while_its_removal_is_pending_but_not_with_its_old_data()
    {
        await using GrowingFleet fleet = await GrowingFleet.StartAsync();
        (await fleet.JoinAsync(await fleet.CommandAsync(1, "join-token", "--name", "n2"), 2)).Require();
        await fleet.CommandAsync(1, "remove", "n2", "--wait", "3");
        string token = await fleet.CommandAsync(1, "join-token", "--name", "n2");

        Directory.Delete(fleet.FolderOf(2), recursive: true);
        DirectoryInfo log = Directory.CreateDirectory(Path.Combine(fleet.FolderOf(2), "data", "raft"));
        Assert.That(string.Concat((await fleet.JoinAsync(token, 2)).Errors), Does.Contain($"{log.FullName} already exists"));

        Directory.Delete(fleet.FolderOf(2), recursive: true);
        Assert.That(
            (await fleet.JoinAsync(token, 2)).Output,
            Has.Some.StartsWith("This server has joined the fleet as n2"),
            "the token is still unused");
    }
}
