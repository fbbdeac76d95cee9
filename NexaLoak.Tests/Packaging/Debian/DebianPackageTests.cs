using NUnit.Framework;

namespace NexaLoak.Tests.Packaging.Debian;

/// <summary>What the Debian package holds, and that its scripts can be read.</summary>
[Parallelizable(ParallelScope.All)]
public sealed class DebianPackageTests
{
    [SetUp]
    public void Require() => DebianPackage.Require();

    [Test]
    public async Task It_brings_the_program_its_units_and_no_configuration()
    {
        using var folder = new TempDirectory();
        string package = await DebianPackage.MakeAsync(folder.Path, "1.2.3");

        string content = await DebianPackage.RunAsync("dpkg-deb", "--contents", package);
        string[] files = [.. content.Split('\n').Select(line => line.Split(' ')[^1]).Where(path => !path.EndsWith('/'))];

        // Git leaves out the samples' build output.
        string manual = Path.Combine(Repository.Root, "docs");
        string pages = await DebianPackage.RunAsync("git", "-C", manual, "ls-files", "--cached", "--others", "--exclude-standard");
        Assert.That(files, Is.EquivalentTo(
            [
                "./usr/bin/nexaloak",
                "./usr/lib/nexaloak/change-network",
                "./usr/lib/nexaloak/control-unit",
                "./usr/lib/nexaloak/install-upgrade",
                "./usr/lib/nexaloak/pack-installed",
                "./usr/lib/nexaloak/package-signature",
                "./usr/lib/nexaloak/requests.sh",
                "./usr/lib/nexaloak/roll-back",
                "./usr/lib/nexaloak/take-address",
                "./usr/lib/nexaloak/test-data-plane",
                "./usr/lib/systemd/system/nexaloak.service",
                "./usr/lib/systemd/system/nexaloak-address.path",
                "./usr/lib/systemd/system/nexaloak-address.service",
                "./usr/lib/systemd/system/nexaloak-data-plane.service",
                "./usr/lib/systemd/system/nexaloak-data-plane.socket",
                "./usr/lib/systemd/system/nexaloak-network.path",
                "./usr/lib/systemd/system/nexaloak-network.service",
                "./usr/lib/systemd/system/nexaloak-upgrade.path",
                "./usr/lib/systemd/system/nexaloak-upgrade.service",
                "./usr/lib/systemd/system/nexaloak-vpn@.path",
                "./usr/lib/systemd/system/nexaloak-vpn@.service",
                "./usr/lib/tmpfiles.d/nexaloak.conf",
                "./usr/share/bash-completion/completions/nexaloak",
                "./usr/share/doc/nexaloak/copyright",
                "./usr/share/doc/nexaloak/THIRD-PARTY-NOTICES.txt",
                .. pages.Split('\n').Select(page => $"./usr/share/doc/nexaloak/{page}"),
            ]));
        Assert.That(content.Split('\n'), Has.All.Contains("root/root"));
        Assert.That(await DebianPackage.RunAsync("dpkg-deb", "-f", package, "Package"), Is.EqualTo("nexaloak"));
        Assert.That(await DebianPackage.RunAsync("dpkg-deb", "-f", package, "Version"), Is.EqualTo("1.2.3"));
        Assert.That(await DebianPackage.RunAsync("dpkg-deb", "-f", package), Does.Not.Contain("@"));
    }

    [Test]
    public async Task The_same_input_gives_the_same_bytes()
    {
        using var one = new TempDirectory();
        using var other = new TempDirectory();

        byte[] first = await File.ReadAllBytesAsync(await DebianPackage.MakeAsync(one.Path, "1.2.3"));
        byte[] second = await File.ReadAllBytesAsync(await DebianPackage.MakeAsync(other.Path, "1.2.3"));

        Assert.That(first.AsSpan().SequenceEqual(second), Is.True);
    }

    [TestCase("preinst")]
    [TestCase("postinst")]
    [TestCase("prerm")]
    [TestCase("postrm")]
    public async Task A_script_of_the_package_is_plain_shell(string script)
        => await DebianPackage.RunAsync("sh", "-n", Path.Combine(DebianPackage.Sources, "debian", script));
}
