using NUnit.Framework;

namespace NexaLoak.Tests.Acceptance;

/// <summary><c>vpn.run: unit</c> with Debian's own <c>v2ray.service</c> and the fleet's certificate.</summary>
[Acceptance]
public sealed class EngineUnitTests
{
    [Test]
    public async Task The_manuals_steps_serve_a_client()
    {
        await using World world = await World.StartAsync();
        Server n1 = await world.ServerAsync("n1");
        await n1.InstallAsync("v2ray");
        using VpnClient alice = await SingleVoter.SetUpAsync(world);

        await world.FollowAsync("reference/systemd-units.md", "engine-unit");
        using (ProgramRun download = await alice.StartDownloadAsync())
        {
            world.Report("a download survives a restart of the node");
            await n1.RunAsync("systemctl is-active v2ray; systemctl restart nexaloak");
            await n1.WaitAsync(
                "journalctl _SYSTEMD_INVOCATION_ID=$(systemctl show -P InvocationID nexaloak) | grep 'Applied version'");
            int received = download.Text.Length;
            await Eventually.Holds(() => download.HasExited || download.Text.Length > received, "the download continues or ends");
            Assert.That(download.HasExited, Is.False, download.ErrorText);
        }

        world.Report("users change");
        string link = await n1.RunAsync("nexaloak users remove alice >&2; nexaloak users add bob | grep -o 'vless://[^ ]*' | sed -n 1p");
        using VpnClient bob = await VpnClient.ConnectAsync(world, new Uri(link.Trim()));
        Assert.That(await bob.LoadPageAsync(), Is.EqualTo(n1.Address));
        Assert.That(await alice.TryLoadPageAsync(), Is.Null);

        await n1.RebootAsync();
        Assert.That(await bob.LoadPageAsync(), Is.EqualTo(n1.Address));

        await n1.RunAsync("apt-get purge nexaloak");
        Assert.That(await bob.TryLoadPageAsync(), Is.Null);
        Assert.That(await n1.RunAsync("find /etc/systemd -name 'nexaloak-*'"), Is.Empty);
    }
}
