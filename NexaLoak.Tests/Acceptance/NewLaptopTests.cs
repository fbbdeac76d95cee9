using NUnit.Framework;

namespace NexaLoak.Tests.Acceptance;

/// <summary>A machine that was given one server of the fleet learns the others.</summary>
[Acceptance]
[Nightly]
public sealed class NewLaptopTests
{
    [Test]
    public async Task Commands_outlive_the_only_named_server_and_a_new_server_is_warned_of_the_shared_key()
    {
        string xray = Prerequisites.Program("xray");
        await using World world = await World.StartAsync();
        Server[] machines = await Task.WhenAll(((string[])["workstation", "n1", "n2", "n3"]).Select(world.ServerAsync));
        (Server workstation, Server n1, Server n2, Server n3) = (machines[0], machines[1], machines[2], machines[3]);
        await workstation.InstallAsync();
        await workstation.CopyAsync(xray, "xray");
        string printed = await workstation.RunAsync(
            $"nexaloak up root@{n1.Address} root@{n2.Address} {UpFleet.Options} --engine-file xray"
        );
        Assert.That(printed, Does.Match("(?s)█.*voters: admitting").And.Not.Contain("WireGuard"));

        await workstation.RunAsync($"mv .config/nexaloak/fleets/{World.Domain}/recovery.pem .; rm -r .config/nexaloak .ssh/known_hosts");
        await workstation.RunAsync($"nexaloak up root@{n1.Address} --domain {World.Domain} --recovery-file recovery.pem");

        string key = $"{new string('A', 42)}E=";
        string outbound = $$"""
            { tag: "warp", protocol: "wireguard", settings: { secretKey: "{{key}}", address: ["172.16.0.2/32"], noKernelTun: true,
              peers: [{ publicKey: "{{key}}", endpoint: "203.0.113.254:2408" }] } }
            """;
        await workstation.RunAsync(
            $"nexaloak vpn show --template | grep -v '^ *//' | jq '.outbounds += [{outbound}]' >warp.json\n"
                + "nexaloak vpn set warp.json; nexaloak vpn rollout --wait"
        );
        Assert.That(
            await workstation.RunAsync($"nexaloak up root@{n3.Address} --domain {World.Domain} --dry-run"),
            Does.Contain("n3 will share the WireGuard key of the outbound warp")
        );

        await n1.CutPowerAsync();
        Assert.That(
            (await workstation.TryAsync("nexaloak status")).AllText,
            Does.Contain("using n2 instead of n1").And.Contain("takeover")
        );
    }
}
