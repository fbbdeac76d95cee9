using NUnit.Framework;

namespace NexaLoak.Tests.Acceptance;

/// <summary>An operator's tools change the files of a running engine.</summary>
[FaultCampaign]
public sealed class NextStartTests
{
    private const string Key = "/etc/nexaloak/own.pem";
    private const string Log = "/var/lib/nexaloak/error.log";

    [Test]
    public async Task A_rotated_log_stops_no_start_and_a_key_that_would_is_reported()
    {
        await using World world = await World.StartAsync();
        Server n1 = await world.ServerAsync("n1");
        await n1.InstallAsync("v2ray");
        using VpnClient alice = await SingleVoter.SetUpAsync(world);
        await n1.RunAsync(
            $$"""
            install -o nexaloak -m 600 /run/nexaloak/tls-*.pem {{Key}}
            sed 's|${tls}|{{Key}}|' service.json | jq '.log.error = "{{Log}}"' >own.json
            nexaloak vpn set own.json
            nexaloak vpn rollout --wait
            """
        );

        await n1.RunAsync($"rm -f {Log}; install -m 600 /dev/null {Log}; systemctl restart nexaloak-data-plane");
        Assert.That(await alice.LoadPageAsync(), Is.EqualTo(n1.Address));

        await n1.RunAsync($"chown root {Key}");
        await n1.WaitForStatusAsync($"chown nexaloak {Key}");
        await n1.RunAsync($"chown nexaloak {Key}; mv {Key} key");
        await n1.WaitForStatusAsync($"open {Key}: no such file");
        Assert.That(await alice.LoadPageAsync(), Is.EqualTo(n1.Address));

        await n1.RunAsync($"mv key {Key}");
        await n1.WaitForStatusAsync("All well");
    }
}
