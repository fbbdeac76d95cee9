using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Api;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.ControlChannel;

/// <summary>Servers that join, come to vote, and leave, in real processes.</summary>
[Platform(Include = "Linux", Reason = "Each server needs an address of 127.0.0.0/8 to itself.")]
[Parallelizable]
[Slow]
public sealed class GrowingFleetTests
{
    [Test]
    [Long]
    public async Task A_founder_and_two_servers_that_an_operator_admits_become_three_voters_that_outlive_the_founder()
    {
        await using GrowingFleet fleet = await GrowingFleet.StartAsync();
        await fleet.AddAsync(2);
        await fleet.AddAsync(3);
        NodeStatus alone = (await fleet.StatusAsync(1))!;
        Assert.That($"{alone.Advice!.Single(advice => advice.Id == "voters").Message}", Does.Contain("nexaloak servers admit n2 n3"));
        Assert.That(alone.Problems!.Single(problem => problem.IsAdvice).You, Does.Contain("nexaloak servers admit n2 n3"));

        ProgramResult admitted = await ProgramRun.RunAsync("admit", "n2", "n3", "--authority", fleet.Authority);
        admitted.Require();
        await Eventually.HoldsAsync(async () => Voters(await fleet.StatusAsync(1)) == 3 && await AreFollowersAsync(fleet), "all three vote");

        await fleet.CrashAsync(1);
        await Eventually.HoldsAsync(async () => (await fleet.StatusAsync(2))?.Role == "leader" || (await fleet.StatusAsync(3))?.Role == "leader", "another one leads");
        await Eventually.Holds(
            () => fleet.Addresses.SequenceEqual([$"{fleet.AddressOf(2)}", $"{fleet.AddressOf(3)}"]),
            "the new leader has the token for the domain, and takes the founder out");
    }

    [Test]
    [Long]
    public async Task A_server_that_was_removed_is_refused_with_all_its_files_also_by_a_voter_that_was_off_meanwhile()
    {
        await using GrowingFleet fleet = await GrowingFleet.StartAsync();
        await fleet.AddAsync(2);
        string copy = Path.Combine(fleet.Root, "copy");
        Copy(fleet.FolderOf(2), copy);

        await fleet.CommandAsync(1, "remove", "n2", "--seized");
        Assert.That((await fleet.RunOf(2).WaitAsync(Eventually.Limit)).ExitCode, Is.Zero);
        Assert.That(Directory.GetFiles(fleet.RuntimeOf(2)), Is.Empty);

        await fleet.RunOf(1).TerminateAsync();
        fleet.Start(1);
        using ProgramRun thief = ProgramRun.Start("serve", "--config", copy);
        ProgramResult refused = await thief.WaitAsync();
        Assert.That(refused.Text, Does.Contain("was removed from the fleet and is shutting down"));
    }

    [Test]
    [Long]
    public async Task Commands_say_what_is_wrong_with_a_token()
    {
        await using GrowingFleet fleet = await GrowingFleet.StartAsync();
        string token = await fleet.CommandAsync(1, "join-token", "--name", "exit");
        ProgramResult damaged = await fleet.JoinAsync(token[..^3], 2);
        ProgramResult first = await fleet.JoinAsync(token, 2);
        ProgramResult second = await fleet.JoinAsync(token, 3);
        ProgramResult again = await fleet.JoinAsync(token, 2);

        Assert.That(string.Concat(damaged.Errors), Does.Contain("The token is damaged"));
        first.Require();
        Assert.That(string.Concat(second.Errors),
            Does.Contain($"The token was used at ").And.Contain($"from {fleet.AddressOf(2)}, by the server that is now exit"));
        Assert.That(string.Concat(again.Errors), Does.Contain("this server is or was a member of a fleet"));
        await Eventually.HoldsAsync(
            async () => (await fleet.StatusAsync(1))!.Verdict!.You.Contains($"If the server at {fleet.AddressOf(2)} is not yours, run 'nexaloak servers remove exit --seized'", StringComparison.Ordinal),
            "the fleet raises the alarm");
    }

    private static int Voters(NodeStatus? status) => status?.Servers?.Count(server => server.Role is "leader" or "voter") ?? 0;

    private static async Task<bool> AreFollowersAsync(GrowingFleet fleet) =>
        (await fleet.StatusAsync(2))?.Role == "follower" && (await fleet.StatusAsync(3))?.Role == "follower";

    private static void Copy(string from, string to)
    {
        // The node is running, and may rename a draft at any time.
        IEnumerable<string> files = Directory.EnumerateFiles(from, "*", SearchOption.AllDirectories);
        foreach (string file in files.Where(file => Path.GetExtension(file) is not (".sock" or ".new")))
        {
            string target = Path.Combine(to, Path.GetRelativePath(from, file));
            Directory.CreateDirectory(Path.GetDirectoryName(target)!);
            File.Copy(file, target);
        }

        // The thief has a machine of his own, and so ports of his own.
        string configuration = Path.Combine(to, "nexaloak.json");
        JsonNode root = JsonNode.Parse(File.ReadAllText(configuration))!;
        root["api"]!["listen"] = $"127.0.0.1:{Alone.FreePort()}";
        File.WriteAllText(configuration, root.ToJsonString());
    }
}
