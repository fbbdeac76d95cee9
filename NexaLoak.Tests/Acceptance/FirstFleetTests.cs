using System.Diagnostics;
using System.Text.Json.Nodes;
using NUnit.Framework;

namespace NexaLoak.Tests.Acceptance;

/// <summary>What users get from three empty servers and the manual's commands.</summary>
public sealed class FirstFleetTests : FleetFixture
{
    private static readonly TimeSpan Promised = TimeSpan.FromSeconds(15);

    [Test]
    public async Task A_leader_without_power_leaves_DNS_within_15_seconds_and_another_server_serves_its_client()
    {
        Server leader = await World.ServerAsync((await N1.WaitAsync("nexaloak status --json | jq -er .leader")).Trim());
        string[] survivors = [.. FirstFleet.Servers.Where(name => name != leader.Name)];
        await World.WaitForDnsAsync(FirstFleet.Servers);
        using VpnClient before = await VpnClient.SubscribeAsync(World, Subscription, leader.Address);
        Assert.That(await before.LoadPageAsync(), Is.EqualTo(leader.Address));

        long cut = Stopwatch.GetTimestamp();
        await leader.CutPowerAsync();
        await World.WaitForDnsAsync(survivors);
        TimeSpan failover = Stopwatch.GetElapsedTime(cut);
        World.Report($"the leader's address left DNS {failover.TotalSeconds:0.0} s after the power cut");

        using VpnClient after = await VpnClient.SubscribeAsync(World, Subscription);
        Assert.That(await after.TryLoadPageAsync(), Is.AnyOf(await World.ResolveAsync()), "the first link of the refreshed subscription");

        await leader.BootAsync();
        await FirstFleet.AssertServesAsync(World, Subscription, FirstFleet.Servers);
        Assert.That(failover, Is.LessThanOrEqualTo(Promised));
    }

    [Test]
    public async Task Removing_a_user_ends_only_that_users_download([Values("n1", "n2", "n3")] string name)
    {
        Server server = await World.ServerAsync(name);
        Uri subscription = FirstFleet.SubscriptionIn(await N1.RunAsync($"nexaloak users add bob-{name}"));
        using VpnClient removed = await VpnClient.SubscribeAsync(World, subscription, server.Address);
        using VpnClient kept = await VpnClient.SubscribeAsync(World, Subscription, server.Address);
        using ProgramRun removedDownload = await removed.StartDownloadAsync();
        using ProgramRun keptDownload = await kept.StartDownloadAsync();
        Assert.That(removedDownload.HasExited, Is.False);

        await N1.RunAsync($"nexaloak users remove bob-{name}");

        await Eventually.Holds(() => removedDownload.HasExited, "the removed user's download ends", Promised);
        Assert.That(await removed.TryLoadPageAsync(), Is.Null, "the removed user connects again");
        int received = keptDownload.Text.Length;
        await Eventually.Holds(() => keptDownload.Text.Length > received, "the other user's download continues");
    }

    [Test]
    public async Task The_installed_program_describes_its_API()
    {
        string status = await N1.RunAsync("curl -sS -o openapi.json -w '%{http_code}' http://127.0.0.1:7480/api/v1/openapi.json");

        Assert.That(status.Trim(), Is.EqualTo("200"));
        JsonObject paths = JsonNode.Parse(await N1.RunAsync("cat openapi.json"))!["paths"]!.AsObject();
        Assert.That(paths.Select(path => path.Key), Has.Some.EndsWith("/users"));
    }

    [Test]
    public async Task Doctor_finds_no_fault([Values("n1", "n2", "n3")] string name)
    {
        ProgramResult doctor = await (await World.ServerAsync(name)).TryAsync("nexaloak doctor");

        Assert.That(doctor.ExitCode, Is.Zero, doctor.ToString());
    }

    [Test]
    public async Task A_server_serves_again_after_a_reboot()
    {
        await (await World.ServerAsync("n2")).RebootAsync();

        await FirstFleet.AssertServesAsync(World, Subscription, FirstFleet.Servers);
    }
}
