using NexaLoak.Orchestrator.Demo.Emulators.Clouds;
using NexaLoak.Tests.Orchestrator.Provisioning;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Demo.Emulators;

/// <summary>Hetzner's own CLI works with the Hetzner emulator.</summary>
[Parallelizable]
[Long]
public sealed class HcloudTests
{
    [Test]
    [CancelAfter(120_000)]
    public async Task Hcloud_creates_lists_and_deletes_a_server(CancellationToken cancellationToken)
    {
        string program = Prerequisites.Program("hcloud");

        using var home = new TempDirectory();
        var datacenter = new Datacenter(new EmptyRoom(), TimeSpan.FromMilliseconds(100), TimeProvider.System);
        await using CloudEmulator emulator = await CloudEmulator.StartAsync(datacenter, TimeProvider.System, cancellationToken);
        const string Create = "server create --name web-1 --type cx23 --image debian-13 --label role=test --location";

        Assert.That(await RunAsync($"{Create} ash", exitCode: 1), Does.Contain("unsupported location for server type"));
        string created = await RunAsync($"{Create} hel1");
        EmulatedMachine machine = datacenter.Machines.Single();
        Assert.That(created, Does.Contain($"IPv4: {machine.Address}"));
        Assert.That((machine.Size, machine.Image.Name, machine.Region), Is.EqualTo(("cx23", "debian-13", "hel1")));

        Assert.That(await RunAsync("server list --selector role=test"), Does.Match($"web-1 +running +{machine.Address}"));
        Assert.That(await RunAsync("server list --selector role=other"), Does.Not.Contain("web-1"));

        await RunAsync("server delete web-1");
        Assert.That(datacenter.Machines, Is.Empty);
        Assert.That(await RunAsync("server list"), Does.Not.Contain("web-1"));

        async Task<string> RunAsync(string arguments, int exitCode = 0)
        {
            // No context of the developer's is read, and a request for the real API would end at the emulator as its proxy.
            ProgramResult result = await ProgramRun.RunCommandAsync([
                "-i",
                $"HOME={home.Path}",
                $"HCLOUD_CONFIG={home.Path}/cli.toml",
                $"HTTPS_PROXY={emulator.Address}",
                $"HCLOUD_ENDPOINT={emulator.ApiOf("hetzner").ToString().TrimEnd('/')}",
                $"HCLOUD_TOKEN={emulator.Token}",
                program,
                .. arguments.Split(' '),
            ]);
            Assert.That(result.ExitCode, Is.EqualTo(exitCode), result.AllText);
            return result.AllText;
        }
    }
}
