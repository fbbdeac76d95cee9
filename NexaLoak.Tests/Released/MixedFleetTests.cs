using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Demo.Processes;
using NexaLoak.Orchestrator.Fleet.Membership.Versions;
using NexaLoak.Tests.Acceptance;
using NUnit.Framework;

namespace NexaLoak.Tests.Released;

/// <summary>A released program and today's run one fleet together: the voters n1 to n3, and the exit n4.</summary>
[Platform("Linux")]
[Long]
[TestFixture(ReleasedVersions.Last)]
[TestFixture("38d953e")]
[TestFixture("a53b0f0", Category = FaultCampaignAttribute.Category)]
[TestFixture("e240c47", Category = FaultCampaignAttribute.Category)]
[TestFixture("a0c6518", Category = FaultCampaignAttribute.Category)]
internal sealed class MixedFleetTests(string version) : SandboxedFleetTests(version)
{
    private IReadOnlyList<string> _old = [];
    private Dictionary<string, string> _notes = [];

    [SetUp]
    public async Task Prepare()
    {
        _old = OwnProgram.In(await ReleasedProgram.BuildAsync(Version));
        _notes = NotesOf(ReleasedVersions.JsonOf(Version, "answers/users-list.json"));

        // These two restart from a snapshot that the other version wrote; n3 replays the log.
        Files.Configure("n1", "raft", new JsonObject { ["snapshotEntries"] = 5 });
        Files.Configure("n2", "raft", new JsonObject { ["snapshotEntries"] = 5 });
    }

    [Test]
    public async Task Either_version_leads_and_a_rollback_loses_nothing()
    {
        await ServeAsync(_old, "n2", "n3");
        await ServeAsync(Current, "n1", "n4");
        await ElectAsync(_old);
        await ChangeUsersAsync("old-leader");

        await ServeAsync(Current, "n2");
        await ServeAsync(_old, "n4");
        await ElectAsync(Current);
        await ChangeUsersAsync("new-leader");
        if (NeedsFinish)
        {
            ProgramResult refusal = await Sandbox.RunAsync(CommandAt("n1", "upgrade finish"));
            Assert.That(refusal.ExitCode, Is.EqualTo(1));
            Assert.That(refusal.Errors, Has.Some.Contains("an older version runs on n3 and n4"));
            ProgramResult edit = await Sandbox.RunAsync(CommandAt("n1", "users plans add monthly"));
            Assert.That(edit.Errors, Has.Some.Contains("run 'nexaloak upgrade finish'"));
            edit = await Sandbox.RunAsync(
                [.. Current, "users", "plans", "add", "monthly", "--config", Files.PathOf("n3/nexaloak.json")]);
            Assert.That(edit.Errors, Has.Some.Contains("upgrade the node"));
            await AssertSameStateAsync();
        }

        await ServeAsync(Current, "n3", "n4");
        await AdvisesFinishAsync();
        ulong upgraded = (ulong)(await GetAsync("n1", "status"))["appliedIndex"]!;
        await ChangeUsersAsync("all-new");
        await HoldsAsync("n1 takes a snapshot", async () => (ulong)(await GetAsync("n1", "status"))["snapshotIndex"]! > upgraded);
        Assert.That(await BackUpKindsAsync("n1"), Is.EqualTo(StoredKinds));
        string summary = await Sandbox.OutputOfAsync(
            [.. _old, "snapshot", "inspect", Files.PathOf("new.backup"), "--key", Files.PathOf("backup.key"), "--json"]);
        Assert.That((int)JsonNode.Parse(summary)!["users"]!, Is.EqualTo(_notes.Count), "the old program reads the new backup");

        foreach (string node in Voters.Prepend("n4"))
        {
            await ServeAsync(_old, node);
            await AssertSameStateAsync();
        }

        await ServesAsync("127.0.1.1", await IdOfAsync("n1", "all-new"));
        await ChangeUsersAsync("rolled-back");
        await PublishesAsync("127.0.1.1", "127.0.1.2", "127.0.1.4");
    }

    [Test]
    [FaultCampaign]
    public async Task A_follower_finishes_the_upgrade_and_an_old_exit_can_still_join()
    {
        await ServeAsync(Current, [.. Voters, "n4"]);
        await AdvisesFinishAsync();
        string follower = (string?)(await GetAsync("n1", "status"))["leader"] == "n1" ? "n2" : "n1";

        if (NeedsFinish)
        {
            await RunAsync(follower, "upgrade finish");
        }

        Assert.That(await BackUpKindsAsync(follower), Is.EqualTo(CommandKinds.Known));
        Assert.That(await RunAsync(follower, "upgrade"), Does.StartWith("No upgrade is under way."));
        string token = (await RunAsync("n1", "join-token")).Split().First(word => word.StartsWith("nexaloak1-", StringComparison.Ordinal));
        await Sandbox.OutputOfAsync([.. _old, "join", token, "--address", "127.0.1.5", "--out", Files.PathOf("n5"), "--no-start"]);
        Files.Configure("n5", "runtimeDirectory", "run");
        await ServeAsync(_old, "n5");
        await ChangeUsersAsync("finished");
        await ServesAsync("127.0.1.5", await IdOfAsync("n1", "finished"));
        await AdvisesAsync("Update nexaloak on n5.");
    }

    private static Dictionary<string, string> NotesOf(JsonNode users) =>
        users.AsArray().ToDictionary(user => (string)user!["name"]!, user => (string)user!["note"]!);

    private Task AdvisesFinishAsync() => AdvisesAsync("If the fleet is healthy, run 'nexaloak upgrade finish'.");

    // The status gives advice about versions only if they know different commands.
    private Task AdvisesAsync(string advice) => HoldsAsync($"the status {(NeedsFinish ? "says" : "does not say")}: {advice}", async () =>
        ((string)(await GetAsync("n1", "status"))["verdict"]!["you"]!).Contains(advice, StringComparison.Ordinal) == NeedsFinish);

    // Restarts the leader until a node with the program leads.
    private Task ElectAsync(IReadOnlyList<string> program) => HoldsAsync("the wanted version leads", async () =>
    {
        if ((string?)(await GetAsync("n1", "status"))["leader"] is not { } leader)
        {
            return false;
        }

        if (ProgramOf(leader) != program)
        {
            await ServeAsync(ProgramOf(leader), leader);
        }

        return ProgramOf(leader) == program;
    });

    // While the fleet is mixed, n1 runs the new version and n3 the old one.
    private async Task ChangeUsersAsync(string user)
    {
        await RunAsync("n3", $"users add {user}-removed");
        await RunAsync("n1", $"users add {user} --expires 30d --on-hold");
        await RunAsync("n1", $"users edit {user} --quota 5GB --note edited");
        await RunAsync("n1", $"users remove {user}-removed");
        await RunAsync("n3", $"users edit late --note {user}");
        await RunAsync("n1", "users renew renewed");
        (_notes[user], _notes["late"]) = ("edited", user);
        await ServesAsync("127.0.1.4", await IdOfAsync("n1", user));
        await AssertSameStateAsync();
    }

    private async Task AssertSameStateAsync()
    {
        JsonNode[] states = [];
        await HoldsAsync("all voters have applied the same entries", async () =>
        {
            states = await Task.WhenAll(Voters.Select(async voter => (await GetAsync(voter, "status"))["state"]!));
            return states.DistinctBy(state => (ulong)state["appliedIndex"]!).Count() == 1;
        });
        Assert.That(states.Select(state => (string)state["hash"]!), Is.All.EqualTo((string)states[0]["hash"]!));
        Assert.That(NotesOf(await GetAsync("n2", "users")), Is.EquivalentTo(_notes));
    }

    private async Task<IEnumerable<uint>> BackUpKindsAsync(string node)
    {
        await Sandbox.OutputOfAsync([.. CommandAt(node, "snapshot save"), Files.PathOf("new.backup")]);
        return KindsIn("new.backup");
    }
}
