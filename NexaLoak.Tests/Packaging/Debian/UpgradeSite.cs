using System.Runtime.Versioning;
using System.Security.Cryptography;

namespace NexaLoak.Tests.Packaging.Debian;

/// <summary>A folder that stands for a server on which <c>install-upgrade</c> runs: with a package manager of its own, and a stand-in for systemd.</summary>
[UnsupportedOSPlatform("windows")]
internal sealed class UpgradeSite : IDisposable
{
    private readonly TempDirectory _folder = new();

    public UpgradeSite()
    {
        foreach (string folder in (string[])["var/lib/dpkg/updates", "var/lib/dpkg/info", "var/lib/nexaloak/upgrade", "var/cache", "bin"])
        {
            Directory.CreateDirectory(Path.Combine(Root, folder));
        }

        File.WriteAllText(Path.Combine(Root, "var/lib/dpkg/status"), "");

        // The service is active as long as the installed program says so.
        string systemctl = Path.Combine(Root, "bin", "systemctl");
        File.WriteAllText(systemctl, $"""
            #!/bin/sh
            [ -z "$SIGNAL" ] || grep -q 1.0 {Root}/usr/bin/nexaloak || kill -s "$SIGNAL" "$PPID"
            [ "$1" != is-active ] || grep -q well {Root}/usr/bin/nexaloak
            """);
        File.SetUnixFileMode(systemctl, UnixFileMode.UserRead | UnixFileMode.UserExecute);
    }

    public string Root => _folder.Path;

    /// <summary>What the script answered.</summary>
    public string Outcome => File.ReadAllText(Path.Combine(Upgrade, "outcome"));

    /// <summary>What is installed: the content of the program.</summary>
    public string Program => File.ReadAllText(Path.Combine(Root, "usr/bin/nexaloak"));

    /// <summary>The directory that the script shares with the node.</summary>
    public string Upgrade => Path.Combine(Root, "var/lib/nexaloak/upgrade");

    /// <summary>Puts a package down as the node does.</summary>
    /// <param name="package">The package.</param>
    /// <param name="hash">What to write into the request instead of its hash.</param>
    public async Task RequestAsync(string package, string? hash = null)
    {
        File.Copy(package, Path.Combine(Upgrade, "next.deb"));
        hash ??= Convert.ToHexString(SHA256.HashData(await File.ReadAllBytesAsync(package)));
        await File.WriteAllTextAsync(Path.Combine(Upgrade, "request"), hash);
    }

    /// <summary>Installs a package as an operator does, which leaves no copy of it.</summary>
    public Task InstallManuallyAsync(string package) =>
        DebianPackage.RunAsync("env", "PATH=/usr/sbin:/usr/bin:/sbin:/bin", "dpkg", $"--root={Root}", "--force-not-root", "-i", package);

    /// <summary>Runs the script as systemd would.</summary>
    /// <param name="signal">Sent to the script once it has replaced version 1.0.</param>
    public async Task<ProgramResult> InstallAsync(string signal = "")
    {
        using ProgramRun run = ProgramRun.StartCommand(
            "env",
            $"PATH={Root}/bin:/usr/sbin:/usr/bin:/sbin:/bin",
            $"NEXALOAK_ROOT={Root}",
            $"TMPDIR={Root}",
            $"SIGNAL={signal}",
            "NEXALOAK_PATIENCE=0",
            "NEXALOAK_STEADY=0",
            "NEXALOAK_TRIAL=0",
            "DPKG_FORCE=not-root",
            Path.Combine(DebianPackage.Sources, "install-upgrade"));
        return await run.WaitAsync();
    }

    /// <summary>Makes a package of nothing but a program.</summary>
    public async Task<string> PackageAsync(
        string version, string program, string name = "nexaloak", string? architecture = null, bool verifiesSignatures = true,
        bool hasTrial = false)
    {
        architecture ??= await DebianPackage.RunAsync("dpkg", "--print-architecture");
        string folder = Directory.CreateDirectory(Path.Combine(Root, "packages", version)).FullName;
        Directory.CreateDirectory(Path.Combine(folder, "usr/bin"));
        Directory.CreateDirectory(Path.Combine(folder, "DEBIAN"));
        await File.WriteAllTextAsync(Path.Combine(folder, "usr/bin/nexaloak"), program);
        if (verifiesSignatures)
        {
            string scripts = Directory.CreateDirectory(Path.Combine(folder, "usr/lib/nexaloak")).FullName;
            await File.WriteAllTextAsync(Path.Combine(scripts, "package-signature"), "");
            if (hasTrial)
            {
                File.Copy(Path.Combine(DebianPackage.Sources, "install-upgrade"), Path.Combine(scripts, "install-upgrade"), true);
            }
        }

        await File.WriteAllTextAsync(
            Path.Combine(folder, "DEBIAN/control"),
            $"Package: {name}\nVersion: {version}\nArchitecture: {architecture}\nMaintainer: tests\nDescription: a stand-in\n");
        string package = $"{folder}.deb";
        await DebianPackage.RunAsync("dpkg-deb", "--root-owner-group", "--build", folder, package);
        return package;
    }

    public void Dispose() => _folder.Dispose();
}
