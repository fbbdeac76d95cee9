using System.Text.Json.Nodes;
using Microsoft.Extensions.DependencyInjection;
using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Features;
using NexaLoak.Orchestrator.Features.Backups;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Fleet.Secrets;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Sealing;
using NexaLoak.Tests.Orchestrator.Api;
using NexaLoak.Tests.Orchestrator.Controllers;
using NUnit.Framework;
using Raft.Core.Consensus;
using Raft.Core.Node;

namespace NexaLoak.Tests.Orchestrator.Clock;

/// <summary>Real nodes whose system clocks are wrong.</summary>
[Platform(Include = "Linux", Reason = "Each server needs an address of 127.0.0.0/8 to itself.")]
[Slow]
internal sealed class ClockFleetTests
{
    private static readonly TimeSpan Jump = TimeSpan.FromDays(40);
    private static readonly TimeSpan Tolerance = TimeSpan.FromSeconds(10);

    [Test]
    [Long]
    public async Task A_wrong_follower_leader_or_exit_keeps_the_fleets_time_and_raises_an_alert()
    {
        SkewedClock[] clocks = Clocks(4);
        await using EmbeddedFleet fleet = await EmbeddedFleet.StartAsync(3, clocks);
        await using var exit = new HostedNode(await JoinAsync(fleet), clocks[3]);
        await exit.StartAsync();
        IServiceProvider[] nodes = [fleet.ServicesOf(0), fleet.ServicesOf(1), fleet.ServicesOf(2), exit.Services];
        await Eventually.Holds(() => nodes.All(IsConfirmed), "all clocks are confirmed");

        foreach (int node in Enumerable.Range(0, nodes.Length))
        {
            await JumpAsync(fleet, nodes, node, clocks[node], Jump);
            await JumpAsync(fleet, nodes, node, clocks[node], -Jump);
        }
    }

    [Test]
    [Long]
    public async Task A_fleet_of_one_or_two_ignores_a_jump([Values(1, 2)] int voters)
    {
        SkewedClock[] clocks = Clocks(voters);
        await using EmbeddedFleet fleet = await EmbeddedFleet.StartAsync(voters, clocks);
        IServiceProvider[] nodes = [.. Enumerable.Range(0, voters).Select(fleet.ServicesOf)];
        await Eventually.Holds(() => nodes.All(IsConfirmed), "all clocks are confirmed");

        await JumpAsync(fleet, nodes, 0, clocks[0], Jump);
        await JumpAsync(fleet, nodes, 0, clocks[0], -Jump);
    }

    [Test]
    [Long]
    public async Task A_voter_that_starts_with_a_wrong_clock_takes_the_fleets_time([Values(2, 3)] int voters)
    {
        SkewedClock[] clocks = Clocks(voters);
        await using EmbeddedFleet fleet = await EmbeddedFleet.StartAsync(voters, clocks);
        await Eventually.Holds(() => IsConfirmed(fleet.ServicesOf(0)), "the clock is confirmed");
        await fleet.StopNodeAsync(1);
        clocks[1].Skew = Jump;
        await fleet.StartNodeAsync(1);

        await Eventually.Holds(() => fleet.State.ClockSkews.ContainsKey("n2"), "the skew is reported");
        Assert.That(
            fleet.ServicesOf(1).GetRequiredService<TimeProvider>().GetUtcNow(),
            Is.EqualTo(DateTimeOffset.UtcNow).Within(Tolerance)
        );
    }

    [Test]
    [Long]
    public async Task The_leader_corrects_a_future_time_and_a_future_backup_stops_no_backups()
    {
        await using EmbeddedFleet fleet = await EmbeddedFleet.StartAsync();
        IServiceProvider node = fleet.ServicesOf(0);
        string folder = Directory.CreateDirectory(node.GetRequiredService<BackupController>().Folder).FullName;
        string future = Path.Combine(folder, "nexaloak-c1-29990101T000000Z.backup");
        await File.WriteAllTextAsync(future, "");
        File.SetLastWriteTimeUtc(future, DateTime.UtcNow + Jump);
        string plan = new JsonObject { ["key"] = BackupFile.MakeKey(Path.Combine(fleet.Files.Root, "key")), ["keep"] = 1 }.ToJsonString();
        await Eventually.Holds(() => !fleet.State.Secrets.Boxes.IsEmpty, "the fleet has a state key");
        await node.GetRequiredService<IFleetSecrets>().SetAsync(SecretNames.Backup, plan, "test", CancellationToken.None);

        var ahead = new FleetProposer(node.GetRequiredService<IRaft>(), new SkewedClock(TimeProvider.System) { Skew = Jump });
        CommandReply reply = await ahead.ForwardAsync(new Command { ReportConnections = new ReportConnections() }, CancellationToken.None);
        Assert.That(reply.Accepted, Is.True, reply.Reason);

        await Eventually.Holds(
            () => fleet.State.Bans.Uses["n1"].SeenUnixMs <= DateTimeOffset.UtcNow.ToUnixTimeMilliseconds(),
            "the time is corrected"
        );
        await Eventually.Holds(() => Directory.GetFiles(folder, "*.backup") is [var only] && only != future, "a new backup is kept");
    }

    private static async Task JumpAsync(EmbeddedFleet fleet, IServiceProvider[] nodes, int wrong, SkewedClock clock, TimeSpan skew)
    {
        string name = nodes[wrong].GetRequiredService<NodeDescription>().Name;
        string expected =
            nodes.Length == 1
                ? $"The clock of {name} has jumped by 40 days"
                : $"The clock of {name} is {(skew > TimeSpan.Zero ? "40 days ahead" : "40 days behind")}";
        clock.Skew = skew + (TimeSpan.FromHours(1) * Math.Sign(skew.Ticks));
        await Eventually.Holds(
            () =>
            {
                Assert.That(
                    nodes.Select(node => node.GetRequiredService<TimeProvider>().GetUtcNow() - DateTimeOffset.UtcNow),
                    Is.All.EqualTo(TimeSpan.Zero).Within(Tolerance)
                );
                return LeadersAlarms(nodes).Any(alarm => alarm.Text.Contains(expected, StringComparison.Ordinal));
            },
            expected
        );
        Assert.That(fleet.State.ClockSkews.Keys, Is.SubsetOf([name]), "no other server is blamed");

        clock.Skew = TimeSpan.Zero;
        await Eventually.Holds(
            () => nodes.All(node => node.GetRequiredService<FleetState>().View.Fleet.ClockSkews.IsEmpty),
            $"the alert about {name} ends"
        );
    }

    private static IEnumerable<Alarm> LeadersAlarms(IServiceProvider[] nodes) =>
        from node in nodes
        let status = node.GetRequiredService<IRaft>().Status
        where status.Role == Role.Leader
        from alarm in Alarms.Of(node.GetRequiredService<FleetState>().View.Fleet, node.GetRequiredService<StatusReader>().Look(status))
        select alarm;

    private static bool IsConfirmed(IServiceProvider node) => node.GetRequiredService<FleetClock>().Setting is { IsConfirmed: true };

    private static SkewedClock[] Clocks(int count) => [.. Enumerable.Range(0, count).Select(_ => new SkewedClock(TimeProvider.System))];

    private static async Task<string> JoinAsync(EmbeddedFleet fleet)
    {
        ProgramResult? token = null;
        await Eventually.HoldsAsync(
            async () => (token = await ProgramRun.RunAsync("join-token", "--config", fleet.Files.Config)).ExitCode == 0,
            "there is a join token"
        );
        string directory = Path.Combine(fleet.Files.Fleet, "n4");
        ProgramResult joined = await ProgramRun.RunAsync(
            "join",
            string.Join('\n', token!.Output),
            "--address",
            "127.0.0.4",
            "--out",
            directory,
            "--no-start"
        );
        joined.Require();

        string config = Path.Combine(directory, "nexaloak.json");
        JsonNode root = JsonNode.Parse(await File.ReadAllTextAsync(config))!;
        root["runtimeDirectory"] = Path.Combine(fleet.Files.Root, "run4");
        root["api"]!["listen"] = $"127.0.0.4:{Alone.FreePort()}";
        root["dns"]!["resolver"] = fleet.Cloudflare.DnsEndPoint.ToString();
        await File.WriteAllTextAsync(config, root.ToJsonString());
        return config;
    }
}
