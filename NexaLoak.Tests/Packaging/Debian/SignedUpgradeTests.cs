using System.Runtime.Versioning;
using NUnit.Framework;

namespace NexaLoak.Tests.Packaging.Debian;

/// <summary>With a public key on the server, the root-side installer accepts only packages that are signed by it.</summary>
[UnsupportedOSPlatform("windows")]
[Parallelizable(ParallelScope.All)]
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
[Slow]
public sealed class SignedUpgradeTests : IDisposable
{
    private readonly UpgradeSite _site = new();

    private string Keys => Path.Combine(_site.Root, "etc/nexaloak-upgrade.pub");

    [SetUp]
    public async Task SetUpAsync()
    {
        DebianPackage.Require();
        Prerequisites.Program("ssh-keygen");

        await ShellAsync(
            """
            mkdir etc
            for key in trusted other; do ssh-keygen -q -t ed25519 -N '' -f $key; done
            cp trusted.pub etc/nexaloak-upgrade.pub
            """
        );
        await _site.InstallManuallyAsync(await _site.PackageAsync("1.0", "well 1.0"));
    }

    public void Dispose() => _site.Dispose();

    [Test]
    public async Task Only_an_unchanged_package_with_the_trusted_signature_is_installed()
    {
        string package = await _site.PackageAsync("1.1", "well 1.1");
        await AssertRefusedAsync(package, $"is not signed, and {Keys} requires a signature. Use a signed release");

        await SignAsync(package, "other");
        await AssertRefusedAsync(package, $"is not signed by a key in {Keys}");

        await SignAsync(package);
        string changed = $"{package}.changed";
        byte[] content = await File.ReadAllBytesAsync(package);
        content[200] ^= 1;
        await File.WriteAllBytesAsync(changed, content);
        await AssertRefusedAsync(changed, "was changed after signing");

        Assert.That(await UpgradeAsync(package), Is.EqualTo("ok 1.1\n"));
        Assert.That(_site.Program, Is.EqualTo("well 1.1"));
    }

    [Test]
    public async Task Any_key_in_the_file_can_sign()
    {
        await ShellAsync(@"printf '# rotation\r\n%s\r\n\r\n%s' ""$(cat trusted.pub)"" ""$(cat other.pub)"" >etc/nexaloak-upgrade.pub");

        Assert.That(await UpgradeAsync(await SignAsync(await _site.PackageAsync("1.1", "well 1.1"), "other")), Is.EqualTo("ok 1.1\n"));
    }

    [Test]
    public async Task Without_a_key_signed_and_older_packages_are_installed()
    {
        File.Delete(Keys);

        Assert.That(await UpgradeAsync(await SignedAsync("0.9")), Is.EqualTo("ok 0.9\n"));
    }

    [Test]
    public async Task A_failed_upgrade_rolls_back_to_the_unsigned_package_in_the_cache()
    {
        string broken = await SignAsync(await _site.PackageAsync("1.1", "broken"));

        Assert.That(await UpgradeAsync(broken), Does.EndWith("1.0 is installed again\n"));
        Assert.That(_site.Program, Is.EqualTo("well 1.0"));
    }

    [Test]
    public async Task The_only_older_version_that_is_installed_is_the_previous_one()
    {
        string old = await SignedAsync("0.9");
        await AssertRefusedAsync(old, "0.9 is older than the installed 1.0");

        Assert.That(await UpgradeAsync(await SignedAsync("1.1")), Is.EqualTo("ok 1.1\n"));
        await AssertRefusedAsync(old, "0.9 is older than the installed 1.1");
        Assert.That(await UpgradeAsync(await SignedAsync("1.0")), Is.EqualTo("ok 1.0\n"));
    }

    [Test]
    public async Task A_signed_package_that_would_end_the_verification_is_refused()
    {
        string package = await SignAsync(await _site.PackageAsync("1.1", "well 1.1", verifiesSignatures: false));

        await AssertRefusedAsync(package, "does not verify signatures");
    }

    [Test]
    public async Task A_key_file_that_is_malformed_or_unprotected_refuses_every_package()
    {
        string package = await SignedAsync("1.1");
        (string Change, string Error)[] cases =
        [
            (": >$keys", "contains no key"),
            ("echo ssh-ed25519 AAAA >>$keys", $"Line 2 of {Keys} is not an SSH public key"),
            ("cp trusted $keys", $"Line 1 of {Keys} is not an SSH public key"),
            ("ln -sf ../trusted.pub $keys", "is not a regular file"),
            ("ln -sf missing $keys", "is not a regular file"),
            ("chmod g+w $keys", "other users can change it"),
            ("chmod o+w etc", "other users can change"),
        ];
        foreach ((string change, string error) in cases)
        {
            await ShellAsync($"keys=etc/nexaloak-upgrade.pub; chmod 755 etc; rm $keys; cp trusted.pub $keys; {change}");
            await AssertRefusedAsync(package, error);
        }
    }

    [Test]
    public async Task A_key_file_of_another_user_refuses_every_package()
    {
        Prerequisites.Root();
        string package = await SignedAsync("1.1");
        await ShellAsync("chown 65534 etc/nexaloak-upgrade.pub");

        await AssertRefusedAsync(package, "other users can change it");
    }

    private async Task AssertRefusedAsync(string package, string error)
    {
        string before = _site.Program;
        Assert.That(await UpgradeAsync(package), Does.StartWith("failed ").And.Contain(error));
        Assert.That(_site.Program, Is.EqualTo(before));
    }

    private async Task<string> UpgradeAsync(string package)
    {
        await _site.RequestAsync(package);
        await _site.InstallAsync();
        return _site.Outcome;
    }

    private async Task<string> SignedAsync(string version) => await SignAsync(await _site.PackageAsync(version, $"well {version}"));

    private async Task<string> SignAsync(string package, string key = "trusted")
    {
        await DebianPackage.RunAsync(Path.Combine(DebianPackage.Sources, "package-signature"), "sign", $"{_site.Root}/{key}", package);
        return package;
    }

    private Task<string> ShellAsync(string script) => DebianPackage.RunAsync("env", "-C", _site.Root, "sh", "-ec", $"umask 022\n{script}");
}
