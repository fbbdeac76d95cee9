using System.Runtime.Versioning;
using System.Security.Cryptography;
using NexaLoak.Orchestrator.Features;
using NUnit.Framework;

namespace NexaLoak.Tests.Packaging.Debian;

/// <summary>The installer follows the verdict that the node's code writes.</summary>
[UnsupportedOSPlatform("windows")]
[Parallelizable(ParallelScope.All)]
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
[Long]
public sealed class UpgradeTrialTests : IDisposable
{
    private readonly UpgradeSite _site = new();

    private InstallFolder Node => new(new InstallFiles(Path.GetDirectoryName(_site.Upgrade)!));

    [SetUp]
    public async Task InstallFirstVersion()
    {
        DebianPackage.Require();
        await _site.InstallManuallyAsync(await _site.PackageAsync("1.0", "well 1.0"));
    }

    public void Dispose() => _site.Dispose();

    [Test]
    public async Task A_rejected_package_is_rolled_back([Values] bool passesFirst)
    {
        await AskAsync();
        if (passesFirst)
        {
            await PassAsync();
        }

        await FailAsync();

        Assert.That(_site.Outcome, Is.EqualTo("failed it serves nobody. 1.0 is installed again\n"));
        Assert.That((_site.Program, Node.Installed, Node.IsBusy), Is.EqualTo(("well 1.0", "", false)));
        Assert.That(Path.Combine(_site.Root, "var/cache/nexaloak/previous.deb"), Does.Exist);
    }

    [Test]
    public async Task A_package_without_a_verdict_of_its_own_is_rolled_back_unless_it_predates_trials([Values] bool hasTrial)
    {
        await File.WriteAllTextAsync(Path.Combine(_site.Upgrade, "verdict"), "another 1 passed");
        await AskAsync(hasTrial);
        await _site.InstallAsync();

        Assert.That(_site.Outcome, Does.StartWith(hasTrial ? "failed 1.1 did not confirm" : "ok 1.1"));
        Assert.That(_site.Program, Is.EqualTo(hasTrial ? "well 1.0" : "well 1.1"));
    }

    [Test]
    public async Task A_manual_installation_is_never_rolled_back()
    {
        await AskAsync();
        await PassAsync();
        await _site.InstallManuallyAsync(await _site.PackageAsync("1.1", "well, and patched"));

        await FailAsync();

        Assert.That(_site.Outcome, Does.Contain("installed manually"));
        Assert.That((_site.Program, Node.OnTrial), Is.EqualTo(("well, and patched", default(string))));
    }

    private async Task AskAsync(bool hasTrial = true)
    {
        string package = await _site.PackageAsync("1.1", "well 1.1", hasTrial: hasTrial);
        string hash = Convert.ToHexStringLower(SHA256.HashData(await File.ReadAllBytesAsync(package)));
        Node.Ask(package, hash, $"{hash} 1");
    }

    private async Task PassAsync()
    {
        Node.Pass();
        await _site.InstallAsync();
        Assert.That((_site.Outcome, _site.Program), Is.EqualTo(("ok 1.1\n", "well 1.1")));
    }

    private async Task FailAsync()
    {
        Node.Fail("it serves nobody");
        Node.RequestRollback();
        await _site.InstallAsync();
    }
}
