using System.Runtime.Versioning;
using NUnit.Framework;

namespace NexaLoak.Tests.Packaging.Debian;

/// <summary>A newer package that the node has put down is installed, or the old one stays; either way the node is told.</summary>
[UnsupportedOSPlatform("windows")]
[Parallelizable(ParallelScope.All)]
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
[Slow]
public sealed class InstallUpgradeTests : IDisposable
{
    private readonly UpgradeSite _site = new();

    [SetUp]
    public void Require() => DebianPackage.Require();

    public void Dispose() => _site.Dispose();

    [Test]
    public async Task A_package_is_installed_and_kept_for_the_next_time()
    {
        await InstallAsync("1.0", "well 1.0");
        ProgramResult result = await InstallAsync("1.1", "well 1.1");

        Assert.That(_site.Outcome, Is.EqualTo("ok 1.1\n"));
        Assert.That(result.ExitCode, Is.Zero);
        Assert.That(_site.Program, Is.EqualTo("well 1.1"));
        Assert.That(Directory.EnumerateFiles(Path.Combine(_site.Root, "var/lib/nexaloak/upgrade")).Select(Path.GetFileName), Is.EquivalentTo(["installed", "outcome"]));
        Assert.That(await VersionOfAsync("installed.deb"), Is.EqualTo("1.1"));
        Assert.That(await VersionOfAsync("previous.deb"), Is.EqualTo("1.0"));
    }

    [Test]
    [System.Runtime.Versioning.SupportedOSPlatform("linux")]
    public async Task An_installation_waits_for_another_package_manager()
    {
        await InstallAsync("1.0", "well 1.0");
        Task installing;
        using (FileStream held = File.OpenWrite(Path.Combine(_site.Root, "var/lib/dpkg/lock-frontend")))
        {
            held.Lock(0, 1);
            installing = InstallAsync("1.1", "well 1.1");
            await Eventually.HoldsAsync(
                async () => (await ProgramRun.RunCommandAsync(["grep", "-rqs", "locked by another", _site.Root])).ExitCode == 0,
                "dpkg has met the lock");
        }

        await installing;
        Assert.That(_site.Outcome, Is.EqualTo("ok 1.1\n"));
    }

    [Test]
    public async Task Servers_that_are_provisioned_at_once_each_get_a_whole_package()
    {
        await InstallAsync("1.0", "well 1.0");
        string package = Path.Combine(_site.Root, "packed.deb");
        string[] pack = ["env", $"NEXALOAK_ROOT={_site.Root}", Path.Combine(DebianPackage.Sources, "pack-installed"), package];

        await Task.WhenAll(Enumerable.Range(0, 8).Select(async _ =>
        {
            await DebianPackage.RunAsync(pack);
            Assert.That(await DebianPackage.RunAsync("dpkg-deb", "--contents", package), Does.Contain("usr/bin/nexaloak"));
        }));
    }

    [Test]
    public async Task A_version_that_does_not_start_gives_way_to_the_last_one()
    {
        await InstallAsync("1.0", "well 1.0");
        ProgramResult result = await InstallAsync("1.1", "broken");

        Assert.That(_site.Outcome, Is.EqualTo("failed 1.1 does not start: see journalctl -u nexaloak.service. 1.0 is installed again\n"));
        Assert.That(result.ExitCode, Is.EqualTo(1));
        Assert.That(_site.Program, Is.EqualTo("well 1.0"));
        Assert.That(await VersionOfAsync("installed.deb"), Is.EqualTo("1.0"));
    }

    [TestCase("1.2", "1.1")]
    [TestCase("1.0", "1.0")]
    public async Task A_rollback_keeps_the_restored_package_unless_a_downgrade_has_failed(string rejected, string kept)
    {
        await _site.InstallManuallyAsync(await _site.PackageAsync("1.0", "well 1.0"));
        await InstallAsync("1.1", "well 1.1");
        await InstallAsync(rejected, "broken");

        Assert.That(await VersionOfAsync("previous.deb"), Is.EqualTo(kept));
    }

    [TestCase("1.1")]
    [TestCase("1.0")]
    public async Task The_first_upgrade_rolls_back(string version)
    {
        await _site.InstallManuallyAsync(await _site.PackageAsync("1.0", "well 1.0"));
        await InstallAsync(version, "broken");

        Assert.That(_site.Outcome, Does.EndWith("1.0 is installed again\n"));
        Assert.That(_site.Program, Is.EqualTo("well 1.0"));
    }

    [Test]
    public async Task A_rollback_restores_the_installed_build_rather_than_a_cached_one()
    {
        await InstallAsync("1.0", "well 1.0");
        await _site.InstallManuallyAsync(await _site.PackageAsync("1.0", "well, and patched"));
        await InstallAsync("1.1", "broken");

        Assert.That(_site.Program, Is.EqualTo("well, and patched"));
    }

    [TestCase("KILL", 1, "broken", "failed 1.1 does not start", "well 1.0")]
    [TestCase("TERM", 1, "broken", "failed 1.1 does not start", "well 1.0")]
    [TestCase("TERM", 1, "well 1.1", "ok 1.1", "well 1.1")]
    [TestCase("KILL", 3, "well 1.1", "failed the installation of 1.1 was interrupted 3 times", "well 1.0")]
    public async Task An_interrupted_upgrade_continues(string signal, int times, string program, string outcome, string installed)
    {
        await _site.InstallManuallyAsync(await _site.PackageAsync("1.0", "well 1.0"));
        await _site.RequestAsync(await _site.PackageAsync("1.1", program));
        for (int i = 0; i < times; i++)
        {
            await _site.InstallAsync(signal);
            Assert.That(_site.Program, Is.EqualTo(program));
        }

        await _site.InstallAsync();

        Assert.That(_site.Outcome, Does.StartWith(outcome));
        Assert.That(_site.Program, Is.EqualTo(installed));
    }

    [Test]
    public async Task A_file_that_did_not_arrive_whole_is_refused()
    {
        await InstallAsync("1.0", "well 1.0");
        await _site.RequestAsync(await _site.PackageAsync("1.1", "well 1.1"), hash: new string('0', 64));
        await _site.InstallAsync();

        Assert.That(_site.Outcome, Does.StartWith("failed next.deb has the SHA-256 ").And.EndWith("send it again\n"));
        Assert.That(_site.Program, Is.EqualTo("well 1.0"));
    }

    [Test]
    public async Task Another_package_is_refused()
    {
        await _site.RequestAsync(await _site.PackageAsync("1.1", "", name: "nexacloak"));
        await _site.InstallAsync();

        Assert.That(_site.Outcome, Is.EqualTo("failed next.deb is the package nexacloak, not nexaloak\n"));
    }

    [Test]
    public async Task A_package_for_other_processors_is_refused()
    {
        await _site.RequestAsync(await _site.PackageAsync("1.1", "", architecture: "s390x"));
        await _site.InstallAsync();

        Assert.That(_site.Outcome, Does.StartWith("failed next.deb is for s390x, and this server is "));
    }

    [Test]
    public async Task Something_else_than_a_package_is_refused()
    {
        string file = Path.Combine(_site.Root, "text");
        await File.WriteAllTextAsync(file, "no package");
        await _site.RequestAsync(file);
        await _site.InstallAsync();

        Assert.That(_site.Outcome, Is.EqualTo("failed next.deb is not a Debian package\n"));
    }

    private async Task<ProgramResult> InstallAsync(string version, string program)
    {
        await _site.RequestAsync(await _site.PackageAsync(version, program));
        return await _site.InstallAsync();
    }

    private Task<string> VersionOfAsync(string kept) => DebianPackage.RunAsync("dpkg-deb", "-f", Path.Combine(_site.Root, "var/cache/nexaloak", kept), "Version");
}
