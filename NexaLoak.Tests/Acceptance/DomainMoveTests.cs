using System.Diagnostics;
using NUnit.Framework;

namespace NexaLoak.Tests.Acceptance;

/// <summary>A fleet from <c>nexaloak up</c> moves to another zone by the manual, while a user with an old link keeps browsing.</summary>
[Acceptance]
[FaultCampaign]
public sealed class DomainMoveTests
{
    private const string Page = "guides/dns.md";
    private const string NewName = "vpn.example.org";

    [Test]
    public async Task Old_links_and_URLs_work_until_the_old_name_is_retired()
    {
        _ = Prerequisites.Program("xray");
        await using World world = await UpFleet.StartWorldAsync();
        UpFleet fleet = await UpFleet.BootAsync(world);
        (_, Uri oldUrl) = await fleet.FollowManualAsync();
        using VpnClient held = await VpnClient.SubscribeAsync(world, oldUrl, fleet.Servers[0].Address);
        await held.LoadPageAsync();

        Task move = MoveAsync(world, fleet.Workstation);
        TimeSpan missed = await BrowseAsync(held, move);
        await move;
        world.Report($"the client with the old link missed {missed.TotalSeconds:0.#} s");

        Uri newUrl = new UriBuilder(oldUrl) { Host = NewName }.Uri;
        foreach (Server server in fleet.Servers)
        {
            using VpnClient updated = await VpnClient.SubscribeAsync(world, newUrl, server.Address);
            Assert.That(await updated.LoadPageAsync(), Is.EqualTo(server.Address));
        }

        Assert.That(await held.TryLoadPageAsync(), Is.EqualTo(fleet.Servers[0].Address));
        Assert.That((await held.TryOpenAsync(oldUrl.AbsoluteUri)).ExitCode, Is.Zero, "the old URL opens through the tunnel");
        Assert.That((await held.TryOpenAsync($"http://{fleet.Servers[1].Address}:22/")).Text, Does.Not.Contain("SSH"));
        using VpnClient byName = await VpnClient.SubscribeAsync(world, oldUrl, NewName);
        Assert.That(fleet.Servers.Select(server => server.Address), Does.Contain(await byName.LoadPageAsync()));

        await RetireAsync(world, fleet.Workstation);
        await byName.LoadPageAsync();
        await fleet.Workstation.RunAsync(fleet.Command.Replace(World.Domain, NewName, StringComparison.Ordinal));
        await fleet.Workstation.WaitAsync("nexaloak status | grep 'All well'");
    }

    private static async Task MoveAsync(World world, Server workstation)
    {
        Assert.That(await world.FollowAsync(Page, "change-domain"), Does.Contain("keep working"));
        await workstation.RunAsync("nexaloak vpn rollout --wait");
        await workstation.RunAsync("nexaloak certificate | grep example.org");
        await workstation.WaitAsync($"nexaloak status --json | grep -E '\"name\": ?\"{NewName}\"'");
    }

    private static async Task RetireAsync(World world, Server workstation)
    {
        ProgramResult refused = await workstation.TryAsync($"nexaloak dns retire {World.Domain}");
        Assert.That(refused.ErrorText, Does.Contain("--force"), "the only user holds the old name");
        await workstation.RunAsync($"nexaloak dns retire {World.Domain} --force");
        await world.WaitForDnsAsync();
    }

    // One request a second. A failure counts until the next request begins.
    private static async Task<TimeSpan> BrowseAsync(VpnClient client, Task until)
    {
        TimeSpan missed = TimeSpan.Zero;
        using var timer = new PeriodicTimer(TimeSpan.FromSeconds(1));
        while (!until.IsCompleted)
        {
            long began = Stopwatch.GetTimestamp();
            bool isLoaded = await client.TryLoadPageAsync() is not null;
            await timer.WaitForNextTickAsync();
            missed += isLoaded ? TimeSpan.Zero : Stopwatch.GetElapsedTime(began);
        }

        return missed;
    }
}
