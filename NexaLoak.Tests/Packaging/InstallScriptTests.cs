using System.Runtime.Versioning;
using System.Text;
using NexaLoak.Tests.Orchestrator.Vpn.Engines;
using NexaLoak.Tests.Packaging.Debian;
using NUnit.Framework;

namespace NexaLoak.Tests.Packaging;

/// <summary>A release's <c>install.sh</c>, with a package whose program only prints its arguments.</summary>
[UnsupportedOSPlatform("windows")]
[Parallelizable(ParallelScope.All)]
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
[Slow]
public sealed class InstallScriptTests : IAsyncDisposable
{
    private const string Url = "https://releases.invalid/download/v1.2.3";

    private readonly TempDirectory _folder = new();
    private ReleaseSite _site = null!;
    private string _script = "";

    private string Asset => _site.Assets.Keys.Single();

    [SetUp]
    public async Task Publish()
    {
        string dpkg = Prerequisites.Program("dpkg");
        _ = Prerequisites.Program("curl");
        _site = await ReleaseSite.StartAsync();
        string name = $"nexaloak_1.2.3_{(await ProgramRun.CheckAsync(dpkg, "--print-architecture")).Trim()}.deb";
        WriteProgram("tools/id", "echo 0");
        WriteProgram("package/usr/bin/nexaloak", "printf '<%s>' \"$@\"; cat; exit 5");
        await ProgramRun.CheckAsync(
            "bash",
            "-ec",
            $"""
            cd '{_folder.Path}'
            mkdir -m 0755 package/DEBIAN tmp
            printf '%s\n' 'Package: nexaloak' 'Version: 1.2.3' 'Architecture: all' 'Maintainer: a' 'Description: a' >package/DEBIAN/control
            dpkg-deb -Znone --build package {name}
            '{DebianPackage.Sources}/make-installer' . 1.2.3 {Url}
            """
        );
        _site.Assets[$"v1.2.3/{name}"] = await File.ReadAllBytesAsync(Path.Combine(_folder.Path, name));
        _script = (await File.ReadAllTextAsync($"{_folder.Path}/install.sh")).Replace(Url, $"{_site.Url}/download/v1.2.3");
    }

    public async ValueTask DisposeAsync()
    {
        _folder.Dispose();
        if (_site is not null)
        {
            await _site.DisposeAsync();
        }
    }

    [Test]
    public async Task It_runs_up_on_this_machine_with_the_verified_package()
    {
        ProgramResult result = await RunAsync();

        Assert.That(result.Output[^1], Does.Match(@"\A<up><--package><\S+\.deb><localhost><--user><a b>\z"));
        Assert.That((result.ExitCode, result.ErrorText), Is.EqualTo((5, "")));
    }

    [Test]
    public async Task A_truncated_altered_or_missing_package_is_not_run()
    {
        byte[] package = _site.Assets[Asset];

        _site.Assets[Asset] = package[..^100];
        await AssertRefusedAsync("does not have the checksum");
        _site.Assets[Asset] = [.. package[..^1], 1];
        await AssertRefusedAsync("does not have the checksum");
        _site.Assets.Clear();
        await AssertRefusedAsync("The download failed");
    }

    [Test]
    public async Task A_truncated_script_runs_nothing([Values("set -euo", "    fail()", "dpkg-deb", "    exit\n")] string before)
    {
        _script = _script[.._script.IndexOf(before, StringComparison.Ordinal)];

        Assert.That((await AssertRefusedAsync("script is incomplete")).Output, Is.Empty);
    }

    [TestCase("getconf", "echo glibc 2.31", "it has glibc 2.31. Use a server with Debian 12 or Ubuntu 22.04")]
    [TestCase("dpkg", "[ $1 != --print-architecture ] || echo armhf", "no package for armhf")]
    [TestCase("id", "echo 1000", "needs root")]
    public async Task An_unsupported_system_is_refused_before_the_download(string tool, string script, string cause)
    {
        WriteProgram($"tools/{tool}", script);

        Assert.That((await AssertRefusedAsync(cause)).Output, Is.Empty);
    }

    [Test]
    public async Task A_generic_virtual_CPU_is_refused_before_the_download()
    {
        WriteProgram("tools/uname", "echo x86_64");
        WriteProgram("tools/grep", "echo 'flags : fpu sse sse2 pni cx16' | /bin/grep \"$1\" \"$2\"");

        Assert.That((await AssertRefusedAsync("CPU lacks ssse3. Ask the provider")).Output, Is.Empty);
    }

    private async Task<ProgramResult> AssertRefusedAsync(string cause)
    {
        ProgramResult result = await RunAsync();
        Assert.That(result.ExitCode, Is.EqualTo(1));
        Assert.That(result.Errors[^1], Does.StartWith("nexaloak: ").And.Contain(cause).And.Contain("Nothing was changed"));
        Assert.That(result.Text, Does.Not.Contain("<up>"));
        return result;
    }

    // Without a terminal, as from a pipe, and without this machine's proxy.
    private async Task<ProgramResult> RunAsync()
    {
        string[] environment = ["env", "-i", $"PATH={_folder.Path}/tools:/usr/bin:/bin", $"TMPDIR={_folder.Path}/tmp"];
        ProgramResult result = await ProgramRun.RunCommandAsync(
            [.. environment, "setsid", "--wait", "bash", "-s", "--", "--user", "a b"],
            Encoding.UTF8.GetBytes(_script)
        );
        Assert.That(Directory.GetFileSystemEntries($"{_folder.Path}/tmp"), Is.Empty);
        return result;
    }

    private void WriteProgram(string name, string script)
    {
        string path = Path.Combine(_folder.Path, name);
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        File.WriteAllText(path, $"#!/bin/sh\n{script}\n");
        File.SetUnixFileMode(path, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
    }
}
