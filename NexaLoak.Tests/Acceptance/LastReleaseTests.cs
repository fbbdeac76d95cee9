using NexaLoak.Tests.Released;
using NUnit.Framework;

namespace NexaLoak.Tests.Acceptance;

/// <summary>A default fleet of three that runs the last release's native package, and so also its .NET runtime.</summary>
[Acceptance]
[Nightly]
internal sealed class LastReleaseTests
{
    private const string ReleasedFile = "released.deb";

    private static readonly TimeSpan PageInterval = TimeSpan.FromMilliseconds(500);

    [Test]
    public async Task An_upgrade_and_a_rollback_lose_no_page_and_no_download()
    {
        Prerequisites.Program("xray");
        await using World world = await World.StartAsync();
        string released = Path.Combine(await ReleasedProgram.BuildAsync(ReleasedVersions.Last, "package"), "nexaloak.deb");
        SmallFleet fleet = await CreateAsync(world, released);
        Server n1 = fleet.Servers[0];
        await n1.CopyAsync(released, ReleasedFile);
        string current = await n1.RepackAsync("9.1");
        VpnClient[] clients = await Task.WhenAll(
            fleet.Servers.Select(server => VpnClient.SubscribeAsync(world, fleet.Subscription, server.Address))
        );
        ProgramRun[] downloads = await Task.WhenAll(clients.Select(client => client.StartDownloadAsync()));
        try
        {
            await WhileBrowsingAsync("upgrade", () => InstallAsync(fleet, current));
            await WhileBrowsingAsync("rollback", () => InstallAsync(fleet, ReleasedFile));
            await WhileBrowsingAsync("second-upgrade", () => InstallAsync(fleet, current));
            await WhileBrowsingAsync("finish", () => n1.RunAsync("nexaloak upgrade finish"));
        }
        finally
        {
            Array.ForEach<IDisposable>([.. downloads, .. clients], process => process.Dispose());
        }

        await fleet.Workstation.WaitForStatusAsync("All well");
        await fleet.AssertServesAsync(fleet.Servers);
        Assert.That(await n1.RunAsync("nexaloak users list"), Does.Contain("after-upgrade").And.Contain("after-rollback"));

        async Task WhileBrowsingAsync(string step, Func<Task> action)
        {
            Task change = ChangeAsync();
            List<string?> pages = [];
            using var timer = new PeriodicTimer(PageInterval);
            do
            {
                pages.AddRange(await Task.WhenAll(clients.Select(client => client.TryLoadPageAsync())));
            } while (await timer.WaitForNextTickAsync() && !change.IsCompleted);

            await change;
            world.Report($"{step}: {pages.Count(page => page is null)} of {pages.Count} pages were lost");
            Assert.That(pages.Distinct(), Is.EquivalentTo(fleet.Servers.Select(server => server.Address)), step);
            Assert.That(downloads.Where(download => download.HasExited).Select(download => download.ErrorText), Is.Empty, step);

            async Task ChangeAsync()
            {
                await action();
                await fleet.AddUserAsync($"after-{step}", fleet.Servers[^1]);
            }
        }
    }

    private static async Task<SmallFleet> CreateAsync(World world, string package)
    {
        Server workstation = await world.ServerAsync("workstation");
        await workstation.CopyAsync(package, (await workstation.RunAsync("ls nexaloak_*.deb")).Trim());
        SmallFleet fleet = await SmallFleet.CreateAsync(world);
        await fleet.GrowAsync();
        await fleet.GrowAsync();
        await fleet.AssertServesAsync(fleet.Servers);
        await AssertAllRunAsync(fleet, await ChecksumAsync(workstation, "nexaloak_*.deb"));
        return fleet;
    }

    private static async Task InstallAsync(SmallFleet fleet, string package)
    {
        Server voter = fleet.Servers[0];
        await voter.RunAsync($"nexaloak upgrade {package}");
        await voter.WaitForUpgradeAsync(fleet.Servers.Count);
        await AssertAllRunAsync(fleet, await ChecksumAsync(voter, package));
    }

    private static Task<string> ChecksumAsync(Server server, string package) =>
        server.RunAsync($"set -o pipefail; dpkg-deb --fsys-tarfile {package} | tar -xO ./usr/bin/nexaloak | sha256sum");

    private static async Task AssertAllRunAsync(SmallFleet fleet, string checksum)
    {
        const string OfNode = "sha256sum </proc/$(systemctl show -P MainPID nexaloak)/exe";
        Assert.That(await Task.WhenAll(fleet.Servers.Select(server => server.RunAsync(OfNode))), Has.All.EqualTo(checksum));
    }
}
