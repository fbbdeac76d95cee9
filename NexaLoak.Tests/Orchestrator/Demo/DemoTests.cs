using System.Text.Json;
using NexaLoak.Orchestrator.Demo.Scenarios;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Demo;

/// <summary>The whole system, in real processes, as a newcomer starts it.</summary>
[Platform(Include = "Linux", Reason = "The demo needs the whole of 127.0.0.0/8.")]
[NonParallelizable]
[RealFleet]
[Slow]
public sealed class DemoTests
{
    [Test]
    [Long]
    public async Task All_scenarios_end_well()
    {
        using ProgramRun run = ProgramRun.Start("demo", "--scenario", "all", "--once", "--json");
        ProgramResult result = await run.WaitAsync(TimeSpan.FromMinutes(5));

        List<JsonElement> events = [.. result.Output.Select(line => JsonElement.Parse(line))];
        string story = result.AllText;
        Assert.That(result.ExitCode, Is.Zero, Explain(result));
        Assert.That(Kind(events[0]), Is.EqualTo("ready"), story);
        Assert.That(Kind(events[^1]), Is.EqualTo("result"), story);
        Assert.That(events[^1].GetProperty("ok").GetBoolean(), Is.True, story);
        Assert.That(NamesIn("scenario", "name"), Is.EqualTo(ScenarioCatalog.Find(ScenarioCatalog.All).Select(scenario => scenario.Name)), story);
        Assert.That(events.Where(happened => Kind(happened) == "scenario"), Has.All.Matches<JsonElement>(one => one.GetProperty("ok").GetBoolean()), story);
        Assert.That(NamesIn("restarted", "node"), Is.SubsetOf(NamesIn("killed", "node")), story);
        Assert.That(events[^1].GetProperty("unassign_ms").EnumerateObject().Select(node => node.Name), Is.Not.Empty.And.SubsetOf(NamesIn("killed", "node")), story);
        Assert.That(events, Has.All.Matches<JsonElement>(happened => happened.TryGetProperty("time", out _)));

        IEnumerable<string?> NamesIn(string kind, string key) =>
            events.Where(happened => Kind(happened) == kind).Select(happened => happened.GetProperty(key).GetString());
    }

    /// <summary>What these show does not depend on how busy the machine is, so they share it.</summary>
    [Test]
    [Long]
    public Task Scenarios_end_well_beside_each_other() => Task.WhenAll(EndsWellAsync("countries"), EndsWellAsync("announce"));

    [Test]
    [Long]
    public async Task A_kill_from_outside_is_reported_and_an_interrupt_leaves_nothing_behind()
    {
        using DemoProcess demo = await DemoProcess.StartAsync("--nodes", "3");
        string follower = demo.Nodes.First(node => node != demo.Ready.GetProperty("leader").GetString());

        await ProgramRun.SignalAsync(demo.PidOf(follower), "KILL");
        JsonElement killed = await demo.WaitForAsync("killed", happened => happened.GetProperty("node").GetString() == follower);
        Assert.That(killed.GetProperty("exit_code").GetInt32(), Is.EqualTo(128 + 9));
        JsonElement unassigned = await demo.WaitForAsync("unassigned", happened => happened.GetProperty("node").GetString() == follower);
        bool isServiceLeft = demo.VpnPidOf(follower) is { } service && DemoProcess.Runs(service);
        using var http = new HttpClient();
        var status = new Uri($"{demo.Ready.GetProperty("api").GetString()}/api/v1/status");

        // The gateway asks a follower while the leader is slow to answer.
        await Eventually.HoldsAsync(
            async () =>
            {
                using HttpResponseMessage answer = await http.GetAsync(status);
                return answer.IsSuccessStatusCode
                    && (await answer.Content.ReadFromJsonAsync<JsonElement>()).GetProperty("role").GetString() == "leader";
            },
            "the fleet's API is the leader's");
        int exitCode = await demo.Run.TerminateAsync("INT");

        Assert.That(killed.GetProperty("by").GetString(), Is.EqualTo("outside"));
        Assert.That(killed.GetProperty("pid").GetInt32(), Is.EqualTo(demo.PidOf(follower)));
        Assert.That(isServiceLeft, Is.False, "a server's V2Ray ends with it");
        Assert.That(unassigned.GetProperty("ip").GetString(), Is.EqualTo(demo.IpOf(follower)));
        Assert.That(unassigned.GetProperty("ms").GetInt64(), Is.Positive);
        Assert.That(exitCode, Is.Zero);
        Assert.That(Kind(demo.Events[^1]), Is.EqualTo("result"));
        Assert.That(demo.IsGone(), Is.True, "nothing is left when the demo has ended");
        Prerequisites.Require(demo.VpnPidOf(follower) is not null, "v2ray", "The engine's exit was not checked.");
    }

    [TestCase("STOP")]
    [TestCase("KILL")]
    [Long]
    public async Task A_VPN_service_that_fails_while_its_server_lives_leaves_the_domain_until_it_is_back(string signal)
    {
        using DemoProcess demo = await DemoProcess.StartAsync("--nodes", "3", "--no-restarts");
        JsonElement node = demo.Ready.GetProperty("nodes")[1];
        Prerequisites.Require(node.GetProperty("vpn").ValueEquals("v2ray"), "v2ray");

        string name = node.GetProperty("id").GetString()!;
        int service = node.GetProperty("vpn_pid").GetInt32();
        await ProgramRun.SignalAsync(service, signal);
        JsonElement unassigned = await demo.WaitForAsync("unassigned", happened => happened.GetProperty("node").GetString() == name);
        using ProgramRun? again = signal == "KILL" ? ProgramRun.StartCommand("sh", "-c", $"exec {node.GetProperty("vpn_command").GetString()}") : null;
        await ProgramRun.SignalAsync(again?.Pid ?? service, "CONT");
        await demo.WaitForAsync("assigned", happened => happened.GetProperty("node").GetString() == name);

        Assert.That(unassigned.GetProperty("service_ms").GetInt64(), Is.Positive);
        Assert.That(unassigned.TryGetProperty("ms", out _), Is.False, "the node was not killed");
        Assert.That(demo.Of("unassigned").Count(), Is.EqualTo(1), "no other address left");
        Assert.That(demo.Of("killed"), Is.Empty);
        Assert.That(await demo.Run.TerminateAsync("INT"), Is.Zero);
        Assert.That(demo.IsGone(), Is.True, "nothing is left, not even what was started by hand");
    }

    [Test]
    [Long]
    public async Task An_operator_stops_and_starts_the_VPN_service_of_another_server()
    {
        using DemoProcess demo = await DemoProcess.StartAsync("--nodes", "3");
        Prerequisites.Require(demo.VpnPidOf("n2") is not null, "v2ray");

        string asked = Directory.EnumerateFiles(demo.Folder, "nexaloak.json", SearchOption.AllDirectories).First(file => file.Contains("/n1/", StringComparison.Ordinal));
        (await ProgramRun.RunAsync("vpn", "stop", "n2", "--config", asked)).Require();
        await demo.WaitForAsync("unassigned", happened => happened.GetProperty("node").GetString() == "n2");
        (await ProgramRun.RunAsync("vpn", "start", "n2", "--config", asked)).Require();
        await demo.WaitForAsync("assigned", happened => happened.GetProperty("node").GetString() == "n2");

        Assert.That(demo.Of("unassigned").Count(), Is.EqualTo(1), "no other address left");
        Assert.That((await ProgramRun.RunAsync("vpn", "restart", "n9", "--config", asked)).Errors, Has.Some.Contains("The fleet has no server n9"));
        Assert.That(await demo.Run.TerminateAsync("INT"), Is.Zero);
    }

    [Test]
    [Long]
    public async Task A_demo_that_is_killed_leaves_nothing_behind()
    {
        using DemoProcess demo = await DemoProcess.StartAsync("--nodes", "3");
        await ProgramRun.SignalAsync(demo.PidOf("n2"), "STOP");

        await ProgramRun.SignalAsync(demo.Run.Pid, "KILL");

        await Eventually.Holds(demo.IsGone, "the killed demo's processes and files are gone");
    }

    [Test]
    [Long]
    public async Task A_leader_that_is_suspended_in_the_middle_of_a_write_does_no_harm()
    {
        using DemoProcess demo = await DemoProcess.StartAsync("--nodes", "5");
        string oldLeader = demo.Ready.GetProperty("leader").GetString()!;
        string victim = demo.Nodes.First(node => node != oldLeader);

        // The leader's deletion of the victim's record arrives, and is carried out only when the fault is removed.
        Uri fault = await demo.SetFaultAsync(new { kind = "hang-before", method = "DELETE", count = 1 });
        await ProgramRun.SignalAsync(demo.PidOf(victim), "KILL");
        await Eventually.HoldsAsync(async () => (await WritesAsync(demo)).Any(IsDeletion), "the leader's deletion is on its way");
        ulong oldTerm = Term((await WritesAsync(demo)).First(IsDeletion));

        // There may have been an election since the demo became ready.
        oldLeader = demo.Of("leader").Where(elected => Term(elected) == oldTerm)
            .Select(elected => elected.GetProperty("id").GetString()).FirstOrDefault() ?? oldLeader;
        await ProgramRun.SignalAsync(demo.PidOf(oldLeader), "STOP");

        // Another one leads, finds the record still there, and deletes it.
        await demo.WaitForAsync("leader", happened => happened.GetProperty("term").GetUInt64() > oldTerm);
        await Eventually.HoldsAsync(
            async () => (await WritesAsync(demo)).Any(write => Term(write) > oldTerm && IsDeletion(write)),
            "the new leader deletes the record too");

        // The old leader goes on where it was, and so does its write.
        await ProgramRun.SignalAsync(demo.PidOf(oldLeader), "CONT");
        await demo.RemoveFaultAsync(fault);

        string[] expected = [.. demo.Nodes.Where(node => node != victim).Select(demo.IpOf).Order(StringComparer.Ordinal)];
        await Eventually.HoldsAsync(
            async () => await AgreeAsync(demo, victim, expected), "all living nodes agree with DNS and with each other");
        IReadOnlyList<JsonElement> writes = await WritesAsync(demo);
        int firstNew = writes.ToList().FindIndex(write => Term(write) > oldTerm);
        Assert.That(
            writes.Skip(firstNew).Where(write => Term(write) <= oldTerm),
            Is.Empty,
            "no write of the old term arrives after the new term's first");
        Assert.That(Deletions(writes, demo.IpOf(victim)), Is.EqualTo(1), "the record was deleted once");
        Assert.That(Deletions(writes, demo.IpOf(oldLeader)), Is.Zero, "a suspended node still serves its users and keeps its record");
        Assert.That(await demo.Run.TerminateAsync("INT"), Is.Zero);
    }

    private static async Task<IReadOnlyList<JsonElement>> WritesAsync(DemoProcess demo)
        => [.. (await demo.JournalAsync()).Where(entry => entry.GetProperty("is_write").GetBoolean())];

    private static async Task<bool> AgreeAsync(DemoProcess demo, string victim, string[] addresses)
    {
        using var http = new HttpClient();
        var states = new HashSet<string>();
        foreach (string node in demo.Nodes.Where(node => node != victim))
        {
            JsonElement status = await http.GetFromJsonAsync<JsonElement>(new Uri(demo.ApiOf(node), "api/v1/status"));
            states.Add(status.GetProperty("state").GetRawText());
            if (!Texts(status.GetProperty("domain").GetProperty("addresses")).SequenceEqual(addresses))
            {
                return false;
            }
        }

        // The demo may not have seen a change of the domain yet.
        return states.Count == 1
            && demo.Of("dns").LastOrDefault() is { ValueKind: JsonValueKind.Object } seen
            && Texts(seen.GetProperty("addresses")).SequenceEqual(addresses);
    }

    private static int Deletions(IEnumerable<JsonElement> writes, string address) => writes
        .SelectMany(write => write.GetProperty("changes").EnumerateArray())
        .Count(change => change.GetProperty("action").GetString() == "delete"
            && change.GetProperty("record").GetProperty("content").GetString() == address);

    private static IEnumerable<string> Texts(JsonElement array)
        => array.EnumerateArray().Select(item => item.GetString()!).Order(StringComparer.Ordinal);

    private static bool IsDeletion(JsonElement write) => write.GetProperty("method").GetString() == "DELETE";

    private static ulong Term(JsonElement write) => write.GetProperty("term").GetUInt64();

    private static string Kind(JsonElement happened) => happened.GetProperty("event").GetString()!;

    private static async Task EndsWellAsync(string scenario)
    {
        using ProgramRun run = ProgramRun.Start("demo", "--scenario", scenario, "--once", "--json");
        ProgramResult result = await run.WaitAsync(TimeSpan.FromMinutes(5));
        Assert.That(result.ExitCode, Is.Zero, Explain(result));
    }

    // The failed scenario comes first, because the summary of a test run shows only the start of a message.
    private static string Explain(ProgramResult result) => string.Join(
        '\n',
        [.. result.Output.Where(line => line.Contains("\"ok\":false", StringComparison.Ordinal)), .. result.Output, .. result.Errors]);
}
