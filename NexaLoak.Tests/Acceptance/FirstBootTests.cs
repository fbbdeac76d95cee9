using NUnit.Framework;

namespace NexaLoak.Tests.Acceptance;

/// <summary>The fleet provisions a server from <c>Scripts/cloud-image</c>, with the real cloud-init and a slow first boot.</summary>
[Acceptance]
[FaultCampaign]
public sealed class FirstBootTests
{
    private const string Name = "hetzner-1";

    // The operator's key has the same comment as the fleet's own.
    private const string CloudConfig = """
        jq --arg key "$(ssh-keygen -y -f .ssh/id_ed25519 | cut -d ' ' -f 1,2) nexaloak" '.sshKeys = [$key]' clouds.json >keys.json
        nexaloak clouds keys.json
        """;

    [TestCase("12")]
    [TestCase("13")]
    public async Task A_server_with_ufw_and_locked_apt_serves_on_all_inbounds(string release)
    {
        await using World world = await World.StartAsync();
        ProgramResult image = await ProgramRun.RunCommandAsync([World.Script("cloud-image"), release], limit: TimeSpan.FromMinutes(20));
        await world.RunAsync("ln", "-s", image.Require("creating the provider's image").Trim(), $"{World.Files}/cloud-image");
        Server n1 = await world.ServerAsync("n1");
        await n1.InstallAsync("v2ray", "nftables", "wireguard-tools", "wireguard-go");
        (await SingleVoter.SetUpAsync(world)).Dispose();
        Uri subscription = FirstFleet.SubscriptionIn(await n1.RunAsync("nexaloak users add bob"));
        await SetSecondInboundAsync(n1, 8443);

        Server server = await ProvisionAsync(world, n1);

        await AssertServesAsync(world, subscription, server, 443, 8443);
        await AssertFirstBootAsync(n1, server, release);
        await n1.RunAsync("nexaloak mesh on");
        await Eventually.UntilAsync(
            () => n1.WaitAsync("nexaloak mesh send hello"),
            receivers => receivers.Contains(Name, StringComparison.Ordinal),
            "the mesh passes ufw"
        );
        Assert.That(await server.RunAsync("nexaloak mesh messages"), Does.Contain("hello"));

        await SetSecondInboundAsync(n1, 9443);
        await AssertServesAsync(world, subscription, server, 9443);
        await server.WaitAsync("! ufw status | grep 8443");

        await server.RebootAsync();
        await AssertServesAsync(world, subscription, server, 443, 9443);
        await AssertOnlyOperatorCanLogInAsync(server);
        Assert.That(await server.RunAsync("ufw status"), Does.StartWith("Status: active"));
    }

    private static Task<string> SetSecondInboundAsync(Server voter, int port) =>
        voter.RunAsync(
            $$"""jq '.inbounds += [.inbounds[0] + { tag: "second", port: {{port}} }]' service.json >two.json; nexaloak vpn set two.json"""
        );

    private static async Task<Server> ProvisionAsync(World world, Server voter)
    {
        string token = (await world.RunAsync("jq", "-r", ".token", $"{World.Files}/clouds.log")).Trim();
        await world.FollowAsync("guides/provisioning-and-autoscaling.md", "cloud-config", ("TOKEN", token));
        await voter.RunAsync(CloudConfig);
        world.Report(await voter.RunAsync("timeout 400 nexaloak provision 2>&1"));
        string[] addresses = await Eventually.UntilAsync(() => world.ResolveAsync(), found => found.Length == 2, "DNS has the new server");
        return new Server(world, Name, addresses.Single(address => address != voter.Address));
    }

    private static async Task AssertServesAsync(World world, Uri subscription, Server server, params int[] ports)
    {
        foreach (int port in ports)
        {
            using VpnClient client = await VpnClient.SubscribeAsync(world, subscription, server.Address, port);
            Assert.That(await client.LoadPageAsync(), Is.EqualTo(server.Address));
            world.Report($"a client is served at {server.Address}:{port}");
        }
    }

    private static async Task AssertFirstBootAsync(Server voter, Server server, string release)
    {
        string log = await voter.RunAsync("cat /var/lib/nexaloak/set-up/*.log");
        ProgramResult cloudInit = await server.TryAsync("cloud-init status --long");
        ProgramResult schema = await server.TryAsync("cloud-init schema --config-file /var/lib/cloud/seed/nocloud/user-data");
        string system = await server.RunAsync("cat /etc/debian_version; ufw status verbose");
        using (Assert.EnterMultipleScope())
        {
            Assert.That(log.Split("installing nexaloak"), Has.Length.EqualTo(2), $"one server and one attempt:\n{log}");
            Assert.That(log, Does.Contain("apt update is waiting").And.Contain("apt install is waiting"));
            Assert.That(cloudInit.Text, Does.Contain("status: done").And.Contain("DataSourceNoCloud"));
            Assert.That(schema.ExitCode, Is.Zero, schema.ToString());
            Assert.That(system, Does.StartWith($"{release}.").And.Contain("Status: active").And.Contain("deny (incoming)"));
        }

        await AssertOnlyOperatorCanLogInAsync(server);
    }

    // The test itself logs in with the key from sshKeys.
    private static async Task AssertOnlyOperatorCanLogInAsync(Server server) =>
        Assert.That(await server.RunAsync("grep -c . .ssh/authorized_keys"), Is.EqualTo("1\n"));
}
