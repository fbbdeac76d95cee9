using System.Runtime.InteropServices;
using System.Text;

namespace NexaLoak.Tests.Acceptance;

/// <summary>A Debian machine of a <see cref="World"/>. Scripts run over SSH as root in <c>/root</c>, with <c>set -e</c>.</summary>
internal sealed class Server(World world, string name, string address, string image = "")
{
    private string? _movedTo;

    public string Name => name;

    public string Address => _movedTo ?? address;

    /// <summary>Runs a script, whatever its exit code.</summary>
    public Task<ProgramResult> TryAsync(string script) => world.TryAsync(Command("ssh", script));

    /// <summary>Runs a script and returns its standard output. A non-zero exit code fails the test.</summary>
    public async Task<string> RunAsync(string script) => (await TryAsync(script)).Require($"{name}: {script}");

    /// <summary>Repeats a script until it succeeds, and returns its standard output.</summary>
    public Task<string> WaitAsync(string script) => Eventually.SucceedsAsync(() => TryAsync(script), $"{name}: {script}");

    /// <summary>Waits until <c>nexaloak status</c> prints a text, wherever it breaks its lines.</summary>
    public Task WaitForStatusAsync(string text) => Eventually.UntilAsync(
        () => RunAsync("nexaloak status 2>&1 | tr -s '[:space:]' ' '"),
        status => status.Contains(text, StringComparison.Ordinal),
        $"the status on {name} has '{text}'");

    /// <summary>Waits for each server's turn separately, because a whole upgrade takes longer than one wait may.</summary>
    public async Task WaitForUpgradeAsync(int servers)
    {
        for (int done = 1; done <= servers; done++)
        {
            await WaitAsync($"nexaloak upgrade | tee /dev/stderr | grep -E '[{done}-9] of . servers are done|All servers run'");
        }
    }

    public async Task<string> InstalledVersionAsync() => (await RunAsync("dpkg-query -W -f '${Version}' nexaloak")).Trim();

    public Task WriteAsync(string path, string text) => UploadAsync(path, Encoding.UTF8.GetBytes(text));

    public async Task CopyAsync(string hostFile, string path) => await UploadAsync(path, await File.ReadAllBytesAsync(hostFile));

    /// <summary>Installs the package under test, and these of Debian's.</summary>
    public Task InstallAsync(params string[] packages) => RunAsync($"apt-get install ./nexaloak_*.deb {string.Join(' ', packages)}");

    /// <summary>Copies the package under test with another version. Returns the copy's path.</summary>
    /// <param name="version">The copy's version.</param>
    /// <param name="program">Replaces the program.</param>
    /// <param name="edit">Commands that change the files in the directory <c>repack</c>.</param>
    public async Task<string> RepackAsync(string version, string? program = null, string edit = "")
    {
        await RunAsync($"""
            dpkg-deb --raw-extract nexaloak_*.deb repack
            sed -i 's/^Version: .*/Version: {version}/' repack/DEBIAN/control
            {(program is null ? "" : $"cp '{program}' repack/usr/bin/nexaloak")}
            {edit}
            dpkg-deb -Znone --build repack '{version}.deb'
            rm -r repack
            """);
        return $"/root/{version}.deb";
    }

    /// <summary>Disconnects the machine, then kills its processes. Its disk keeps all writes, synced or not.</summary>
    public Task CutPowerAsync() => world.RunAsync(Command("cut"));

    public Task BootAsync() => world.RunAsync(Command("boot"));

    /// <summary>Cuts the power, and gives the machine another address for its next boot.</summary>
    /// <param name="publicAddress">The new address.</param>
    /// <param name="privateAddress">The address of its interface behind the provider's NAT; <c>null</c> without NAT.</param>
    public async Task MoveAsync(string publicAddress, string? privateAddress = null)
    {
        await world.RunAsync(Command("move", privateAddress is null ? [publicAddress] : [publicAddress, privateAddress]));
        _movedTo = publicAddress;
    }

    /// <summary>Gives the machine an IPv6 address in 2001:db8:1::/64, until its next boot.</summary>
    public Task AddIpv6Async(string ipv6) => RunAsync($"""
        sysctl -q net.ipv6.conf.eth0.disable_ipv6=0
        ip address add {ipv6}/64 dev eth0 nodad
        ip -6 route add default via 2001:db8:1::fe
        """);

    public async Task RebootAsync()
    {
        await RunAsync("touch /run/before-reboot; systemd-run --on-active=1 --timer-property=AccuracySec=100ms systemctl reboot");
        await WaitAsync("test ! -e /run/before-reboot");
    }

    /// <summary>Boots the machine with an empty disk.</summary>
    public async Task WipeAsync()
    {
        _movedTo = null;
        await world.RunAsync(Command("create", name, image));
        await world.RunAsync(Command("equip"));
        if (Environment.GetEnvironmentVariable($"NEXALOAK_{name.ToUpperInvariant()}_BUILD") is { Length: > 0 } build)
        {
            await world.RunAsync(Command("develop", build, Path.GetFullPath("../../..", RuntimeEnvironment.GetRuntimeDirectory())));
        }

        await BootAsync();
    }

    private async Task UploadAsync(string path, byte[] content) =>
        (await world.TryAsync(Command("ssh", $"mkdir -p \"$(dirname '{path}')\"; cat >'{path}'"), content)).Require($"{name}: {path}");

    private string[] Command(string action, params string[] arguments) => [World.Script("server"), action, address, .. arguments];
}
