using System.Text.Json.Nodes;
using NexaLoak.Tests.Orchestrator.Vpn;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Traffic;

/// <summary>What a fleet counts while its servers fail.</summary>
[Parallelizable]
[Long]
public sealed class TrafficFleetTests
{
    private const int Megabytes = 5;

    // At this pace nobody waits for the processor, and some megabytes lie between two readings.
    private static readonly TimeSpan PauseAfterMegabyte = TimeSpan.FromMilliseconds(100);

    // Each question starts three processes, and servers report only twice a minute.
    private static readonly TimeSpan BetweenQuestions = TimeSpan.FromSeconds(3);

    // A node reads its engine each five seconds: a fault shall come at any moment between.
    private const int LongestPauseMs = 5_000;

    /// <summary>
    /// A user moves more than 100 MB through all servers while the leader, another node and an engine are killed and all engines start anew, at random
    /// moments. A second user comes when all is calm.
    /// </summary>
    [Test]
    public async Task Each_byte_counts_once_whoever_is_asked()
    {
        await using VpnFleet fleet = await VpnFleet.StartAsync();
        using var source = new ByteSource(PauseAfterMegabyte);
        JsonObject document = V2Ray.Document();
        document["inbounds"]![0]!["settings"]!["clients"] = new JsonArray(new JsonObject { ["id"] = "${user}" });
        document["outbounds"]![0]!["settings"] = new JsonObject { ["redirect"] = source.Place };
        await fleet.SetAsync(1, document);
        string anna = await AddUserAsync(fleet, "anna"), bert = await AddUserAsync(fleet, "bert");

        BusyUser[] load = [.. VpnFleet.Numbers.Select(node => new BusyUser(fleet.DoorOf(node), anna, Path.Combine(fleet.DataOf(node), "traffic")))];
        await DisturbAsync(fleet, load, document);
        await Eventually.Holds(() => load.Sum(user => user.Received) > 100 * ByteSource.Megabyte, "100 MB have passed");
        foreach (BusyUser user in load)
        {
            await user.DisposeAsync();
        }

        // A server tells in the order in which it has read, so nothing of the first user is under way once all of the second one has come.
        long sent = source.Sent;
        await Task.WhenAll(VpnFleet.Numbers.Select(node => Eventually.HoldsAsync(() => ByteSource.TryGetAsync(fleet.DoorOf(node), bert, Megabytes), "the user gets through")));
        const long Calm = 3L * Megabytes * ByteSource.Megabyte;
        JsonNode[][] answers = [];
        await Eventually.HoldsAsync(
            async () =>
            {
                await Task.Delay(BetweenQuestions);
                answers = await Task.WhenAll(VpnFleet.Numbers.Select(node => UsersAsync(fleet, node)));
                return answers.All(users => users.Length == 2 && ReceivedBy(users[1]) >= Calm);
            },
            "all nodes have the sum");
        Assert.That(answers.Select(users => users[1]["sentBytes"]!.GetValue<long>()), Is.All.EqualTo(3L * ByteSource.RequestBytes));
        Assert.That(answers.Select(users => ReceivedBy(users[1])), Is.All.EqualTo(Calm), "exact to the byte when nothing is killed");

        long counted = ReceivedBy(answers[0][0]), received = load.Sum(user => user.Received);
        (long Least, long Most) unread = (load.Sum(user => user.Unread.Least), load.Sum(user => user.Unread.Most));
        await TestContext.Out.WriteLineAsync($"{sent} bytes sent, {received} received, {counted} counted; {unread.Least} to {unread.Most} were unread when engines ended.");
        Assert.That(answers.Select(users => ReceivedBy(users[0])), Is.All.EqualTo(counted), "whoever is asked");
        Assert.That(counted, Is.InRange(received - unread.Most, sent - unread.Least), "nothing counts twice, and no more is lost than what was not read yet");
    }

    private static async Task DisturbAsync(VpnFleet fleet, BusyUser[] load, JsonObject document)
    {
        var random = new Random(1);
        int leader = await fleet.LeaderAsync(), other = (leader % 3) + 1;
        document["log"]!["loglevel"] = "error";
        Func<Task>[] faults =
        [
            () => Task.Run(() => fleet.Restart(leader)), () => fleet.KillEngineAsync(other), () => Task.Run(() => fleet.Restart(other)), () => fleet.SetAsync(leader, document),
        ];
        foreach (Func<Task> fault in faults)
        {
            await GetThroughAsync(load);
            await Task.Delay(random.Next(LongestPauseMs));
            await fault();
        }

        // These users ignore DNS, so each server waits out its drain.
        foreach (int count in VpnFleet.Numbers)
        {
            await Eventually.Holds(
                () => count <= fleet.Nodes.Count(node => node.Output.Any(line =>
                    line.Contains("Applied version 2 of the VPN config", StringComparison.Ordinal))), $"{count} engines have restarted");
        }

        await GetThroughAsync(load);
    }

    private static Task GetThroughAsync(BusyUser[] load)
    {
        long[] before = [.. load.Select(user => user.Received)];
        return Eventually.Holds(() => load.Zip(before).All(user => user.First.Received > user.Second), "the user gets through everywhere");
    }

    private static long ReceivedBy(JsonNode user) => user["receivedBytes"]!.GetValue<long>();

    private static async Task<JsonNode[]> UsersAsync(VpnFleet fleet, int node)
        => (await fleet.RunAsync(node, "users", "list", "--json")).Output.SingleOrDefault() is { } list ? [.. JsonNode.Parse(list)!.AsArray()!] : [];

    private static async Task<string> AddUserAsync(VpnFleet fleet, string name) => (await fleet.RunAsync(2, "users", "add", name)).Output[0].Substring("vless://".Length, 36);
}
